import { afterEach, expect, test } from 'vitest';
import { undoProcess } from '../undo/undo-executors.ts';
import { identityOf, isAnyStopped, stateOf } from './identity.ts';
import { processesMarked } from './marked-processes.ts';
import { processTable } from './process-tables/of-this-machine.ts';
import { signal, untilState } from './signals.ts';
import { type SpawnedProcess, spawnProcess } from './spawned-process.ts';

const started: SpawnedProcess[] = [];

async function sleeper(mark = 'signals-test'): Promise<SpawnedProcess> {
  const spawned = await spawnProcess({
    executable: process.execPath,
    arguments: ['-e', 'setInterval(() => {}, 1000)'],
    environment: {},
    mark,
    stdio: 'ignore',
  });
  started.push(spawned);
  return spawned;
}

/** A shell with so many processes in its group, which a signal to the shell alone leaves as they are. */
async function family(script: string, count: number, mark?: string) {
  const spawned = await spawnProcess({
    executable: '/bin/sh',
    arguments: ['-c', script],
    environment: {},
    ...(mark === undefined ? {} : { mark }),
    stdio: 'ignore',
  });
  const identity = { ...spawned.identity, reach: 'group' } as const;
  families.push(identity.pid);
  const sleepers = () =>
    processTable.all().filter(({ pid, group, letter }) => group === identity.pid && pid !== group && letter !== 'Z');
  await expect.poll(() => sleepers().length).toBe(count);
  return { ...spawned, identity, sleepers };
}
const families: number[] = [];

afterEach(() => {
  for (const group of families.splice(0)) {
    try {
      process.kill(-group, 'SIGKILL');
    } catch {
      // All have ended.
    }
  }
  for (const { identity } of started.splice(0)) {
    signal(identity, 'SIGKILL');
  }
});

test('a process is stopped, goes on, and is ended', async () => {
  const { identity, exited } = await sleeper();

  signal(identity, 'SIGSTOP');
  await untilState(identity, ['paused'], 5_000);
  expect(stateOf(identity)).toBe('paused');
  signal(identity, 'SIGCONT');
  await untilState(identity, ['running'], 5_000);
  expect(stateOf(identity)).toBe('running');
  signal(identity, 'SIGKILL');
  expect(await exited).toEqual({ exitCode: null, signal: 'SIGKILL' });
  expect(stateOf(identity)).toBe('gone');
});

test('a process that took over the pid is not signalled', async () => {
  const { identity } = await sleeper();
  const before = { ...identity, startTime: '1' };

  expect(signal(before, 'SIGKILL')).toBe(false);
  expect(await undoProcess({ undo: 'processes.end', process: before })).toBe(false);
  expect(stateOf(identity)).toBe('running');
});

test('a stopped process is resumed once and ended once, and again is nothing to do', async () => {
  const { identity } = await sleeper();
  signal(identity, 'SIGSTOP');
  await untilState(identity, ['paused'], 5_000);

  expect(await undoProcess({ undo: 'processes.resume', process: identity })).toBe(true);
  expect(await undoProcess({ undo: 'processes.resume', process: identity })).toBe(false);
  signal(identity, 'SIGSTOP');
  expect(await undoProcess({ undo: 'processes.end', process: identity })).toBe(true);
  expect(await undoProcess({ undo: 'processes.end', process: identity })).toBe(false);
});

test('what is done to a process that stands for its group is done to all of it, and undone', async () => {
  const { identity, sleepers } = await family('sleep 600 & sleep 600 & wait', 2);
  const letters = () => sleepers().map(({ letter }) => letter);

  signal(identity, 'SIGSTOP');
  await expect.poll(letters).toEqual(['T', 'T']);
  process.kill(identity.pid, 'SIGCONT');
  await untilState(identity, ['running'], 5_000);
  expect(isAnyStopped(identity)).toBe(true);
  expect(await undoProcess({ undo: 'processes.resume', process: identity })).toBe(true);
  // A resumed process runs for a moment before it sleeps again.
  await expect.poll(letters).toEqual(['S', 'S']);
  expect(await undoProcess({ undo: 'processes.end', process: identity })).toBe(true);
  expect(sleepers()).toEqual([]);
});

test('a group that has outlived its first process is not gone, and ends', async () => {
  const { identity, exited, sleepers } = await family('sleep 600 & sleep 600 &', 2, 'signals-test');
  await exited;

  expect(stateOf(identity)).toBe('running');
  signal(identity, 'SIGSTOP');
  await untilState(identity, ['paused'], 5_000);
  expect(await undoProcess({ undo: 'processes.end', process: identity })).toBe(true);
  expect(stateOf(identity)).toBe('gone');
  expect(sleepers()).toEqual([]);
});

test('a group that carries no mark may be another one by now, and is left alone without its first process', async () => {
  const { identity, exited, sleepers } = await family('sleep 600 & sleep 600 &', 2);
  await exited;

  expect(stateOf(identity)).toBe('gone');
  expect(signal(identity, 'SIGKILL')).toBe(false);
  expect(sleepers()).toHaveLength(2);
});

test('a process that stands for its descendants is stopped, resumed and ended with them, and without its group', async () => {
  const { sleepers } = await family('sleep 600 & sh -c "sleep 600 & sleep 600 & wait" & wait', 4);
  const inner = sleepers().find(({ pid }) => sleepers().some(({ parent }) => parent === pid))!;
  const identity = { ...identityOf(inner.pid)!, reach: 'descendants' } as const;
  const letters = () =>
    sleepers()
      .map(({ letter }) => letter)
      .sort();

  signal(identity, 'SIGSTOP');
  expect(isAnyStopped(identity)).toBe(true);
  await expect.poll(letters).toEqual(['S', 'T', 'T', 'T']);
  expect(await undoProcess({ undo: 'processes.resume', process: identity })).toBe(true);
  await expect.poll(letters).toEqual(['S', 'S', 'S', 'S']);
  expect(await undoProcess({ undo: 'processes.end', process: identity })).toBe(true);
  await expect.poll(letters).toEqual(['S']);
});

test('the processes of a run are found by their mark, and those of another run are not', async () => {
  const own = await sleeper('run-17');
  await sleeper('run-170');

  expect(processesMarked('run-17')).toEqual([own.identity]);
});

test('waiting for a state that does not come says which process and what it is', async () => {
  const own = identityOf(process.pid)!;

  await expect(untilState(own, ['paused'], 10)).rejects.toThrow(
    `Process ${process.pid} was not paused within 10 ms; it is running`,
  );
});

test('a program that does not exist is named', async () => {
  const request = { executable: '/no/such/program', arguments: [], environment: {}, stdio: 'ignore' } as const;

  await expect(spawnProcess(request)).rejects.toThrow('Cannot start /no/such/program: ENOENT');
});
