import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { main } from '../command.ts';

async function ran(line: string, files: Readonly<Record<string, string>> = {}) {
  const place = mkdtempSync(join(tmpdir(), 'qflow-test-'));
  onTestFinished(() => rmSync(place, { recursive: true }));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(place, name), text);
  let said = '';
  const write = (text: string): void => {
    said += text;
  };
  const exitCode = await main(line.split(' '), {
    environment: { PATH: process.env.PATH, XDG_STATE_HOME: place },
    workingDirectory: place,
    colors: false,
    out: write,
    error: write,
    columns: () => undefined,
    onSignal: () => () => undefined,
  });
  return { exitCode, said };
}

const project = { 'package.json': JSON.stringify({ scripts: { test: 'jest' }, dependencies: { pg: '8' } }) };
const withTests = { ...project, 'chaos.yaml': 'target: { services: { db: postgres }, tests: node --test api }' };

test('without a command, the usual tests are printed and planned', async () => {
  const { exitCode, said } = await ran('test races --dry-run --details', project);

  expect(exitCode, said).toBe(0);
  expect(said).toMatch(/^Tests, by the project's files: -- npm test\n.*npm test/s);
});

test.each(['', ' --entry shop.pay'])('the tests of chaos.yaml come before the usual ones%s', async (flags) => {
  const { exitCode, said } = await ran(`test --dry-run --details${flags}`, withTests);

  expect(exitCode, said).toBe(0);
  expect(said).toMatch(/^Tests, by the project's files: --config chaos\.yaml\n.*node --test api/s);
});

test('a chaos.yaml without tests leaves the usual ones', async () => {
  const { said } = await ran('test --dry-run', { ...project, 'chaos.yaml': 'target: { start: node server.js }' });

  expect(said).toMatch(/^Tests, by the project's files: -- npm test\n/);
  expect(said).not.toContain('Qflow,');
});

test('a typed command leaves chaos.yaml unused, and says so', async () => {
  const { said } = await ran('test --dry-run --details -- node --test unit', withTests);

  expect(said).toMatch(/^Note: this run does not use chaos\.yaml.*node --test unit/s);
  expect(said).not.toContain('Qflow,');
});

test('a command without the two dashes gets one line', async () => {
  expect(await ran('test pytest', project)).toEqual({
    exitCode: 2,
    said: 'qflow-chaos: "pytest" is neither races nor calls; name the command of your tests after "--", as in: qflow-chaos test -- pytest\n',
  });
});

test('the help has three examples, and no word of the other commands', async () => {
  const { said } = await ran('test --help');

  expect(said.match(/^ {2}\$ qflow-chaos test/gm)).toHaveLength(3);
  expect(said).not.toMatch(/simulat|seed|experiment|traffic|cluster/i);
});
