import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ProcessIdentity } from '@qflow/core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { limitOpenFiles, openFilesOf, whyNothingIsLimited } from '../machine/open-files.ts';
import { stateOf } from '../processes/identity.ts';
import { processesWith } from '../processes/marked-processes.ts';
import { signal, untilState } from '../processes/signals.ts';
import { spawnProcess } from '../processes/spawned-process.ts';
import { findLeftovers, recover } from './recovery.ts';
import { writeRunRecord } from './run-records.ts';
import { readUndoJournal, unfinished } from './undo-journal.ts';

// Undo journals as version 0.1.0 left them, each with one entry that was never undone. People have such files, so that they
// are read for good: whatever undo is called today, nothing here may be changed to suit it.

const place = mkdtempSync(join(tmpdir(), 'released-journals-'));
const state = join(place, 'state');
const started: ProcessIdentity[] = [];
beforeAll(() => mkdirSync(join(place, 'cluster')));
afterAll(() => {
  for (const identity of [...started, ...processesWith('QFLOW_CHAOS_RESTORES', place)]) signal(identity, 'SIGKILL');
  rmSync(place, { recursive: true });
});

/** What was harmed, what its undo says, and how it shows that the harm is gone. */
interface Left {
  readonly undo: object;
  readonly isUndone?: () => boolean;
  /** Written before it. */
  readonly with?: object;
}

async function node(): Promise<ProcessIdentity> {
  const { identity, child } = await spawnProcess({
    executable: '/bin/sleep',
    arguments: ['600'],
    environment: {},
    stdio: 'ignore',
  });
  child.unref();
  started.push(identity);
  return identity;
}

async function stopped(): Promise<ProcessIdentity> {
  const process = await node();
  signal(process, 'SIGSTOP');
  await untilState(process, ['paused'], 5_000);
  return process;
}

async function killed(): Promise<ProcessIdentity> {
  const process = await node();
  signal(process, 'SIGKILL');
  await untilState(process, ['gone'], 5_000);
  return process;
}

function held(name: string): string {
  const file = join(place, 'cluster', name);
  writeFileSync(file, '');
  return file;
}

const kinds: Readonly<Record<string, (undo: string) => Promise<Left>>> = {
  async 'processes.resume'(undo) {
    const process = await stopped();
    return { undo: { undo, process }, isUndone: () => stateOf(process) === 'running' };
  },
  'processes.hasten': async (undo) => ({ undo: { undo, node: 'n1', process: await killed() } }),
  'processes.start': async (undo) => ({ undo: { undo, node: 'n1' } }),
  async 'processes.launch'(undo) {
    const command = { executable: '/bin/sleep', arguments: ['600'], environment: {}, directory: '/' };
    // That version recorded its runs too. Without the record, no program is started from a journal.
    const [gone, journals] = [await killed(), [join(place, 'undo.jsonl')]];
    await writeRunRecord(state, {
      runId: 'r',
      startedAt: 'then',
      directory: place,
      mark: place,
      journals,
      framework: gone,
      watchdog: gone,
    });
    return {
      with: { undo: 'processes.start', node: 'n1' },
      undo: { undo, node: 'n1', process: await killed(), key: place, command },
      isUndone: () => processesWith('QFLOW_CHAOS_RESTORES', place).length === 1,
    };
  },
  'trace.disarm': async (undo) => ({ undo: { undo, node: 'n1', process: await killed() } }),
  async 'processes.end'(undo) {
    const process = await stopped();
    return { undo: { undo, process }, isUndone: () => stateOf(process) === 'gone' };
  },
  'disks.wipe': async (undo) => ({ undo: { undo, node: 'n1' } }),
  async 'disks.hasten'(undo) {
    const file = held('slow-disk');
    return { undo: { undo, node: 'n1', process: await killed(), file }, isUndone: () => !existsSync(file) };
  },
  'clocks.correct': async (undo) => ({ undo: { undo, node: 'n1', process: await killed() } }),
  async 'disks.free'(undo) {
    const file = held('full-disk');
    return { undo: { undo, node: 'n1', process: await killed(), file }, isUndone: () => !existsSync(file) };
  },
  async 'resources.restore'(undo) {
    const process = await node();
    const { limit: descriptors, highest } = openFilesOf(process.pid);
    if (whyNothingIsLimited() === null) await limitOpenFiles(process, highest + 1);
    return {
      undo: { undo, node: 'n1', process, descriptors },
      isUndone: () => openFilesOf(process.pid).limit === descriptors,
    };
  },
  'links.remove': async (undo) => ({ undo: { undo, rule: 'rule-1', process: await killed() } }),
  'byzantine.relent': async (undo) => ({ undo: { undo, node: 'n1', process: await killed() } }),
  'steps.abort': async (undo) => ({ undo: { undo, owner: 'stranger-1' } }),
};

test.each(Object.keys(kinds))('%s', async (kind) => {
  const left = await kinds[kind]!(kind);
  const undos = [...(left.with === undefined ? [] : [left.with]), left.undo];
  const lines = undos.map((undo, place) => ({ entry: 'registered', id: place + 1, undo, notAfterMs: 3_600_000 }));
  const journal = join(place, 'undo.jsonl');
  writeFileSync(journal, lines.map((line) => `${JSON.stringify(line)}\n`).join(''), { mode: 0o600 });
  expect(readUndoJournal(journal).unreadable).toEqual([]);
  expect(unfinished(readUndoJournal(journal).entries)).toHaveLength(undos.length);
  expect(left.isUndone?.() ?? false).toBe(false);

  const { leftovers } = findLeftovers(state, [place]);
  const label = expect.stringMatching(new RegExp(`^(${kind}|lift .*(n1|rule-1|stranger-1))`));
  expect(leftovers).toMatchObject([{ unfinished: undos.length, undos: expect.arrayContaining([label]) }]);
  expect((await recover(leftovers[0]!)).left).toEqual([]);
  expect(left.isUndone?.() ?? true).toBe(true);
  expect(findLeftovers(state, [place]).leftovers).toEqual([]);
});

test('there were fourteen kinds', () => {
  expect(Object.keys(kinds)).toHaveLength(14);
});
