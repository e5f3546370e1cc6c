import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { deleteRun } from './prune.ts';
import { runDirectory } from './run-directory.ts';

let place: string;
beforeEach(() => {
  place = mkdtempSync(join(tmpdir(), 'qflow-ignored-'));
});
afterEach(() => rmSync(place, { recursive: true }));

const id = 'races+calls/tests';
const result = JSON.stringify({ id }, undefined, 2);

function write(name: string, content = ''): void {
  mkdirSync(dirname(join(place, name)), { recursive: true });
  writeFileSync(join(place, name), content);
}

function run(out: string, isAmongRuns = false): void {
  const directory = runDirectory(out, place, isAmongRuns);
  directory.create();
  writeFileSync(join(directory.experiment(id), 'data'), '');
  directory.write({ name: 'result.json', content: result });
}

const ignored = (): readonly string[] =>
  readdirSync(place, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.gitignore') && /^\*$/m.test(readFileSync(join(place, name), 'utf8')))
    .map(dirname)
    .sort();

test('a new folder of results ignores itself, also after a second run, and its new parents stay free', () => {
  run('build/chaos');
  run('build/chaos');

  expect(ignored()).toEqual(['build/chaos']);
});

test('the folder of all runs ignores itself only if a run has made it', () => {
  write('mine/notes.txt');
  run('mine/1', true);
  run('results/1', true);

  expect(ignored()).toEqual(['mine/1', 'results', 'results/1']);
});

test("in the user's folder only the data is ignored, and the user's ignore file stays", () => {
  write('.gitignore', 'mine\n');
  run('.');

  expect(ignored()).toEqual([id]);
  expect(readFileSync(join(place, '.gitignore'), 'utf8')).toBe('mine\n');
});

test('in a directory of results that git shows, the old data goes, and the new data is ignored', () => {
  write('out/result.json', result);
  write(`out/${id}/old`);
  run('out');

  expect(ignored()).toEqual([`out/${id}`]);
  expect(existsSync(join(place, `out/${id}/old`))).toBe(false);
});

test('the folder of a run that ended at once can be used again', () => {
  runDirectory('out', place).create();

  expect(() => run('out')).not.toThrow();
});

test('a deleted run leaves no folder behind', () => {
  run('out');
  deleteRun(join(place, 'out'), 'run', [id]);

  expect(readdirSync(place)).toEqual([]);
});
