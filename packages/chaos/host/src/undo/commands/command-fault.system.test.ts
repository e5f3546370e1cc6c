import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Cluster, type CommandFaultOptions, commandFault, RunHealing } from '@qflow/core';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { hostClock } from '../../machine/clock.ts';
import { identityOf, stateOf } from '../../processes/identity.ts';
import { signal } from '../../processes/signals.ts';
import { readRunRecords } from '../run-records.ts';
import { reap } from '../watchdog/reap.ts';
import { type HostCommands, hostCommands } from './host-commands.ts';

let directory: string;
let state: string;
let commands: HostCommands;
let healing: RunHealing;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'command-fault-'));
  state = join(directory, 'state');
  commands = hostCommands({ runId: 'test', directory, state });
  const refuse = () => Promise.reject(new Error('commands concern neither the results nor the cluster'));
  healing = new RunHealing({ journal: { write: refuse }, undo: refuse, clock: hostClock, commands });
});
afterEach(async () => {
  await commands.close();
  rmSync(directory, { recursive: true });
});

const sh = (script: string, ...words: readonly string[]) => ['sh', '-c', script, 'sh', ...words];
const has = (file: string): boolean => existsSync(join(directory, file));
const textOf = (file: string): string => readFileSync(join(directory, file), 'utf8');

async function injected(options: Partial<CommandFaultOptions> = {}, count = 1) {
  const nodes = Array.from({ length: count }, (_, index) => ({ name: `n${index + 1}`, index }));
  const cluster = { commands, clock: hostClock, locate: () => ({ url: 'http://[::1]:81/x' }) } as unknown as Cluster;
  const usual = { inject: ['touch', 'flag'], verify: ['test', '-e', 'flag'], undo: ['rm', 'flag'] };
  const fault = commandFault({ name: 'flag', nodes: 'all', directory, ...usual, ...options });
  const captured = await fault.inject(cluster, nodes, healing);
  return {
    ...(await fault.prove(cluster, nodes, captured)),
    healed: () => fault.proveHealed!(cluster, nodes, captured),
  };
}

async function leftAfterUndo(): Promise<string> {
  await healing.now();
  return healing
    .residue()
    .map(({ what }) => what)
    .join();
}

test('injects into each victim, after the undo is journalled, and leaves nothing', async () => {
  const inject = sh(
    'grep -q {name} state/commands/*/commands.jsonl && echo "$1" >{name}.part && mv {name}.part {name}',
    '{number} {address}',
  );
  const fault = await injected({ inject, verify: ['test', '-e', '{name}'], undo: ['rm', '{name}'] }, 2);

  expect(fault.proved).toBe(true);
  expect(['n1', 'n2'].map(textOf)).toEqual(['1 [::1]:81\n', '2 [::1]:81\n']);
  expect(await leftAfterUndo()).toBe('');
  expect(await fault.healed()).toMatchObject({ proved: true });
  await commands.close();
  expect(readdirSync(directory, { recursive: true }).sort()).toEqual(['state', 'state/commands', 'state/runs']);
});

test('commands without placeholders run once for all victims', async () => {
  await injected({ undo: sh('rm flag; echo >>count') }, 3);

  expect(await leftAfterUndo()).toBe('');
  expect(textOf('count')).toBe('\n');
});

test('a tool that keeps running gets SIGTERM, and may clean up', async () => {
  const fault = await injected({
    inject: sh('trap "rm flag; exit 143" TERM; sleep 600 & : >flag; wait'),
    undo: 'SIGTERM',
  });

  expect(await leftAfterUndo()).toBe('');
  expect(has('flag')).toBe(false);
  expect([fault.proved, (await fault.healed()).proved]).toEqual([true, true]);
});

test('a daemon that inject leaves behind is stopped, and one that the undo starts is not', async () => {
  const daemon = (file: string) => `sleep 600 & echo $! >part; mv part ${file}`;
  await injected({ inject: sh(daemon('flag')), undo: sh(`rm flag; ${daemon('service')}`) });
  const tool = identityOf(Number(textOf('flag')))!;

  expect(await leftAfterUndo()).toBe('');
  await commands.close();
  const service = identityOf(Number(textOf('service')))!;
  expect([tool, service].map(stateOf)).toEqual(['gone', 'running']);
  signal(service, 'SIGKILL');
});

test.each([
  [{ verify: ['true'] }, 'succeeded before the injection'],
  [{ verify: ['./missing'] }, 'could not start ./missing (ENOENT)'],
  [{ verify: ['sleep', '600'], timeoutMs: 50 }, 'timed out after 50 ms'],
  [{ undo: ['./missing'] }, 'there is no program "./missing" for its undo'],
  [{ undo: ['rm', '{data}/flag'] }, '{data} of n1 is not known'],
])('injects nothing with %j', async (options, reason) => {
  await expect(injected(options)).rejects.toThrow(reason);
  expect(has('flag')).toBe(false);
});

test('a failed inject gives its cause without secrets, and an undo that finds nothing to do is no leftover', async () => {
  const inject = sh('echo "bad $KEY $1" >&2; exit 3', '--pass=hunter2');
  const fault = await injected({ inject, environment: { KEY: 'sesame-123' } });

  expect(fault).toMatchObject({ proved: false, reason: 'inject for n1 exited with code 3: "bad *** --pass=***"' });
  expect(await leftAfterUndo()).toBe('');
});

test('a tool that crashes while the fault should last is reported', async () => {
  const fault = await injected({ inject: sh('echo $$ >part; mv part flag; exec sleep 600') });
  process.kill(Number(textOf('flag')), 'SIGKILL');

  const crashed = { proved: false, reason: 'inject for n1 was killed by SIGKILL' };
  await vi.waitFor(async () => expect(await fault.healed()).toEqual(crashed), 20_000);
});

test.each([
  [{ run: { executable: 'sleep', arguments: ['600'] } }, /undo timed out after 100 ms/],
  [{ verify: { executable: 'true' } }, /verify (still finds the fault|timed out)/],
  [{ verify: { executable: 'env', arguments: ['./missing'] } }, /verify (exited with code 127|timed out)/],
])('%j stays open', async (programs, reason) => {
  await healing.register({ undo: 'command', timeoutMs: 100, ...programs });

  expect(await leftAfterUndo()).toMatch(reason);
});

test('a failed undo stays recorded until a recovery verifies it', async () => {
  await injected({ undo: sh('test -e mended && rm flag') });
  expect(await leftAfterUndo()).toBe('removing flag from n1 failed: undo exited with code 1');
  await commands.close();

  const { journals } = readRunRecords(state)[0]!.record!;
  const recovered = () => reap({ marks: [], journals, state }, async () => undefined);
  expect(await recovered()).toEqual(['"command flag n1" is not undone (undo exited with code 1)']);
  writeFileSync(join(directory, 'mended'), '');
  expect(await recovered()).toEqual([]);
  expect(has('flag')).toBe(false);
});
