import { mkdtempSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, test, vi } from 'vitest';

let place: string;
let program: string;

beforeEach(() => {
  place = mkdtempSync(join(tmpdir(), 'initial-data-'));
  program = join(place, 'initdb');
  writeFileSync(program, 'version 1');
  vi.stubEnv('XDG_CACHE_HOME', join(place, 'cache'));
  return () => {
    vi.unstubAllEnvs();
    rmSync(place, { recursive: true });
  };
});

/** As a new run, whose own initializer would write this text. Gives the text that the store ends up with. */
async function inNewRun(text: string, recipe?: readonly string[]): Promise<string> {
  vi.resetModules();
  const { fillOnce } = await import('./initial-data.ts');
  const data = mkdtempSync(join(place, 'data-'));
  await fillOnce({ program, recipe }, data, async () => writeFileSync(join(data, 'catalog'), text));
  return readFileSync(join(data, 'catalog'), 'utf8');
}

test('a later run gets the files of the first, until the recipe or the program changes', async () => {
  expect(await inNewRun('first', ['UTF8'])).toBe('first');
  expect(await inNewRun('second', ['UTF8'])).toBe('first');
  expect(await inNewRun('third', ['LATIN1'])).toBe('third');
  rmSync(program);
  expect(await inNewRun('fourth', ['LATIN1'])).toBe('fourth');
});

test('the files of an image are not kept', async () => {
  await inNewRun('first');
  expect(await inNewRun('second')).toBe('second');
});

test('a cache that a kill has cut short is made again', async () => {
  await inNewRun('first', []);
  const folder = join(place, 'cache/qflow-chaos');
  const file = join(folder, readdirSync(folder)[0]!);
  truncateSync(file, readFileSync(file).length - 10);

  expect(await inNewRun('second', [])).toBe('second');
  expect(await inNewRun('third', [])).toBe('second');
});

test('a run works where no cache can be written', async () => {
  writeFileSync(join(place, 'cache'), '');
  expect(await inNewRun('first', [])).toBe('first');
});
