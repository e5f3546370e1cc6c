import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { beforeEach, expect, test } from 'vitest';
import { compressArtefacts } from './compress.ts';

const artefacts = { history: 'history.jsonl', undo: 'undo.jsonl', deployment: 'deployment' };
const [trace, log] = ['deployment/cluster/node-0/events.jsonl', 'deployment/logs/n1.err'];
const untouched = ['undo.jsonl', 'deployment/processes.jsonl', 'deployment/node-1/data/events.jsonl'];

let run: string;
beforeEach(() => {
  run = mkdtempSync(join(tmpdir(), 'compress-'));
  for (const file of [trace, log, artefacts.history, ...untouched]) {
    mkdirSync(dirname(join(run, file)), { recursive: true });
    writeFileSync(join(run, file), `content of ${file}`);
  }
  return () => rmSync(run, { recursive: true });
});

const files = () =>
  new Set(readdirSync(run, { recursive: true, encoding: 'utf8' }).filter((one) => statSync(join(run, one)).isFile()));

test('by default only traces are compressed, so that scripts still find histories and logs', async () => {
  expect(await compressArtefacts(artefacts, run, false)).toEqual(artefacts);
  expect(files()).toEqual(new Set([`${trace}.gz`, log, 'history.jsonl', ...untouched]));
});

test('on request histories and logs are compressed too, and the result names the new file', async () => {
  const { history = '' } = await compressArtefacts(artefacts, run, true);

  expect(String(gunzipSync(readFileSync(join(run, history))))).toBe('content of history.jsonl');
  expect(files()).toEqual(new Set([`${trace}.gz`, `${log}.gz`, 'history.jsonl.gz', ...untouched]));
});

test('a history whose copy cannot be written stays as it is', async () => {
  mkdirSync(join(run, 'history.jsonl.gz.part'));

  expect(await compressArtefacts(artefacts, run, true)).toEqual(artefacts);
  expect(files()).toContain('history.jsonl');
});
