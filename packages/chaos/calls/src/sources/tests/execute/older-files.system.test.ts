import { execFile } from 'node:child_process';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { adapterVariables, QUEUES, TEST_CODE } from '@qflow/adapters';
import { expect, onTestFinished, test } from 'vitest';
import { type Handlers, openControl } from '../worker/control.ts';
import { OlderFiles } from './older-files.ts';

const NAMES = ['runs.txt', 'app.log', 'count.txt', 'gone.txt', 'moved.txt', 'build/old.txt'];

const python = `
import logging, os, pathlib, shutil
with pathlib.Path("runs.txt").open("a") as file:
    file.write("run")
    os.fsync(file.fileno())
os.write(os.open("runs.txt", os.O_WRONLY | os.O_APPEND), b"run")
logging.basicConfig(filename="app.log")
logging.error("line")
pathlib.Path("count.txt").write_text("new")
with open("count.txt", "a") as file:
    file.write("er")
os.remove("gone.txt")
os.rename("moved.txt", "gone.txt")
shutil.rmtree("build")
print(open("count.txt").read())`;

const node = `
const fs = require('node:fs');
fs.appendFileSync('runs.txt', 'run');
fs.promises.appendFile('runs.txt', 'run');
fs.createWriteStream('app.log', { flags: 'a' }).end('line');
fs.writeFileSync('count.txt', 'new');
fs.appendFileSync('count.txt', 'er');
fs.unlinkSync('gone.txt');
fs.renameSync('moved.txt', 'gone.txt');
fs.rmSync('build', { recursive: true });
console.log(fs.readFileSync('count.txt', 'utf8'));`;

function project() {
  const directory = realpathSync(mkdtempSync(join(tmpdir(), 'older-files-')));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  mkdirSync(join(directory, 'build'));
  for (const name of NAMES) writeFileSync(join(directory, name), name);
  return { directory, files: new OlderFiles(directory), sinceMs: Date.now() + 1 };
}

test.each([
  ['Python', 'python3', '-c', python],
  ['Node.js', process.execPath, '-e', node],
])('a worker in %s without a sandbox leaves each older file as it was', async (_, program, ...words) => {
  const { directory, files, sinceMs } = project();
  const change: Handlers['change'] = (message) => files.change(message, sinceMs);
  const { port, token, close } = await openControl({ change } as Handlers, { onMessage() {}, onError() {} });
  onTestFinished(close);
  const nothing = { stores: [], servicePorts: [], only: [], namedFunctions: [] };
  const tests = { ...nothing, port, token, startedAtMs: sinceMs, testCode: TEST_CODE.source, queues: QUEUES };
  const variables = adapterVariables({ directory, stacksFile: join(directory, 'stacks'), tests }, {});
  const read = (name: string): string => readFileSync(join(directory, name), 'utf8');

  const { stdout } = await promisify(execFile)(program, words, {
    cwd: directory,
    env: { PATH: process.env.PATH, ...variables },
  });

  expect([stdout, read('runs.txt'), read('app.log')]).toEqual(['newer\n', 'runs.txt', 'app.log']);
  expect(files.putBack()).toEqual([]);
  expect(NAMES.map(read)).toEqual(NAMES);
  expect(readdirSync(directory)).toHaveLength(NAMES.length);
});

test('the cases stop with the cause before a test replaces more than the run can put back', () => {
  const { directory, files, sinceMs } = project();
  const path = join(directory, 'count.txt');
  truncateSync(path, 2 ** 30);

  expect(() => files.change({ path, how: 'replace' }, sinceMs)).toThrow(`the tests change ${path}`);
});
