import { spawn } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ProcessIdentity, Undo } from '@qflow/core';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { identityOf, identityText, stateOf } from '../processes/identity.ts';
import { processesMarked } from '../processes/marked-processes.ts';
import { markOf } from '../processes/marks.ts';
import { signal, untilState } from '../processes/signals.ts';
import { spawnProcess } from '../processes/spawned-process.ts';
import { readHarmFile } from './harm-file.ts';
import { findLeftovers, isNothing, recover } from './recovery.ts';
import { readRunRecords, writeRunRecord } from './run-records.ts';
import { readUndoJournal, unfinished } from './undo-journal.ts';

let place: string;
let state: string;
let directory: string;
let mark: string;

beforeEach(() => {
  place = mkdtempSync(join(tmpdir(), 'recovery-'));
  state = join(place, 'state');
  directory = join(place, 'run', 'deployment');
  mkdirSync(directory, { recursive: true });
  mark = `recovery-test:${directory}`;
});
afterEach(() => {
  for (const identity of processesMarked(mark)) {
    signal(identity, 'SIGKILL');
  }
  rmSync(place, { recursive: true });
});

const self = identityOf(process.pid)!;
/** A framework that is no more: its start time is of before this boot. */
const dead: ProcessIdentity = { ...self, startTime: '0' };

const journal = () => join(directory, 'processes.jsonl');
const register = (id: number, undo: Undo) =>
  appendFileSync(journal(), `${JSON.stringify({ entry: 'registered', id, undo })}\n`);

async function node(marked = mark): Promise<ProcessIdentity> {
  const { identity } = await spawnProcess({
    executable: '/bin/sleep',
    arguments: ['600'],
    environment: {},
    mark: marked,
    stdio: 'ignore',
  });
  return identity;
}

const record = (framework = dead) =>
  writeRunRecord(state, {
    runId: 'recovery-test',
    startedAt: '2026-01-01T00:00:00Z',
    directory,
    mark,
    journals: [journal()],
    framework,
    watchdog: dead,
  });

test('lifts what nodes would read to harm themselves, below the directory of the journal alone', async () => {
  const [inside, outside] = [join(directory, 'node-0', 'harm.json'), join(place, 'harm.json')];
  mkdirSync(join(directory, 'node-0'));
  const harm = { 'disks.slow': { id: 1, level: {} }, 'clocks.skew': { id: 2, level: {} } };
  for (const file of [inside, outside]) writeFileSync(file, JSON.stringify(harm));
  const lift = { undo: 'lift', process: dead } as const;
  register(1, { ...lift, harm: 'disks.slow', on: 'n1', file: inside });
  register(2, { ...lift, harm: 'disks.slow', on: 'n2', file: outside });
  register(3, { ...lift, harm: 'disks.slow', on: 'n3', file: join(directory, 'gone', 'harm.json') });
  await record();

  const did = [{ did: 'lift', process: dead }];
  expect(await recover(findLeftovers(state).leftovers[0]!)).toMatchObject({ did, left: [] });
  expect(readHarmFile(inside)).toEqual({ 'clocks.skew': { id: 2, level: {} } });
  expect(readHarmFile(outside)).toEqual(harm);

  register(4, { ...lift, on: 'n1', file: inside });
  await record();
  await recover(findLeftovers(state).leftovers[0]!);
  expect(existsSync(inside)).toBe(false);
});

test('what cannot be lifted is named', async () => {
  const file = join(directory, 'node-0', 'harm.json');
  mkdirSync(file, { recursive: true });
  register(1, { undo: 'lift', on: 'n1', process: dead, file });
  await record();
  const { did, left } = await recover(findLeftovers(state).leftovers[0]!);
  expect(did).toMatchObject([{ did: 'lift', failed: expect.any(String) }]);
  expect(left).toEqual([`${file} holds a fault of n1`]);
});

test('ends every process of a dead run, stopped and unjournalled ones too, verifies it, and forgets the run', async () => {
  const [running, stopped, elsewhere] = [await node(), await node(), await node('another:/run')];
  signal(stopped, 'SIGSTOP');
  await untilState(stopped, ['paused'], 5_000);
  register(1, { undo: 'processes.end', process: running });
  register(2, { undo: 'processes.start', node: 'n1' });
  await record();

  const { leftovers } = findLeftovers(state);
  expect(leftovers).toMatchObject([{ where: directory, unfinished: 2, living: [running, stopped] }]);
  const { did, left } = await recover(leftovers[0]!);

  expect(left).toEqual([]);
  expect(did).toHaveLength(2);
  expect([running, stopped, elsewhere].map(stateOf)).toEqual(['gone', 'gone', 'running']);
  expect(unfinished(readUndoJournal(journal()).entries)).toEqual([]);
  expect(findLeftovers(state, [place]).leftovers).toEqual([]);
  expect((await recover(leftovers[0]!)).left).toEqual([]);
  signal(elsewhere, 'SIGKILL');
});

test('never touches a process that took over the pid of a recorded one', async () => {
  const other = await node('another:/run');
  register(1, { undo: 'processes.end', process: { ...other, startTime: '1' } });
  await record();

  await recover(findLeftovers(state).leftovers[0]!);

  expect(stateOf(other)).toBe('running');
  signal(other, 'SIGKILL');
});

test('leaves a run alone whose framework lives', async () => {
  const living = await node();
  await record(self);

  expect(findLeftovers(state)).toMatchObject({ leftovers: [], live: [{ directory }] });
  expect(findLeftovers(state, [place])).toMatchObject({ leftovers: [], live: [{ directory }] });
  expect(stateOf(living)).toBe('running');
});

test('finds the journals and processes of a directory without any record', async () => {
  const living = await node();
  register(1, { undo: 'processes.end', process: living });

  expect(findLeftovers(state).leftovers).toEqual([]);
  const [leftover] = findLeftovers(state, [join(place, 'run')]).leftovers;
  await recover(leftover!);

  expect(stateOf(living)).toBe('gone');
  expect(findLeftovers(state, [place]).leftovers).toEqual([]);
});

test('what cannot be read stays, until it is given up by force', async () => {
  mkdirSync(join(state, 'runs'), { recursive: true });
  writeFileSync(join(state, 'runs', 'broken.json'), '{"runId":');
  register(1, { undo: 'processes.start', node: 'n1' });
  appendFileSync(journal(), 'no entry at all\n');
  await record();

  for (const leftover of findLeftovers(state).leftovers) {
    expect((await recover(leftover)).left).toEqual([expect.stringContaining('cannot be read')]);
  }
  expect(findLeftovers(state).leftovers).toHaveLength(2);
  for (const leftover of findLeftovers(state).leftovers) {
    expect((await recover(leftover, true)).left).toEqual([expect.stringContaining('cannot be read')]);
  }
  expect(readRunRecords(state)).toEqual([]);
});

test('what somebody died over while writing a record goes with the next record', async () => {
  const runs = join(state, 'runs');
  mkdirSync(runs, { recursive: true });
  writeFileSync(join(runs, 'a.json.4194305.part'), '{');
  writeFileSync(join(runs, `b.json.${process.pid}.part`), '{');
  await record();

  expect(readdirSync(runs)).toHaveLength(2);
  expect(existsSync(join(runs, `b.json.${process.pid}.part`))).toBe(true);
});

test('half a line at the end of a journal was never relied on', async () => {
  register(1, { undo: 'processes.start', node: 'n1' });
  appendFileSync(journal(), '{"entry":"regis');
  await record();

  expect((await recover(findLeftovers(state).leftovers[0]!)).left).toEqual([]);
});

test('a record of which nothing else is left is nothing to recover', async () => {
  await record();

  const [leftover] = findLeftovers(state).leftovers;
  expect(isNothing(leftover!)).toBe(true);
  await recover(leftover!);
  expect(existsSync(leftover!.record!)).toBe(false);
});

test('processes whose record was lost are found by their mark, unless somebody looks after them', async () => {
  const lost = markOf({ runId: 'lost', directory, state });
  const elsewhere = markOf({ runId: 'lost', directory, state: join(place, 'another') });
  const { pid } = spawn('/bin/sleep', ['600'], {
    stdio: 'ignore',
    env: { QFLOW_CHAOS_RUN: lost, QFLOW_CHAOS_FRAMEWORK: identityText(dead) },
  });
  const cared = await node(markOf({ runId: 'cared', directory, state }));
  const other = await node(elsewhere);

  const { leftovers } = findLeftovers(state);
  expect(leftovers).toMatchObject([{ runId: 'lost', where: directory, record: null }]);
  expect(leftovers[0]!.living.map((process) => process.pid)).toEqual([pid]);
  expect((await recover(leftovers[0]!)).left).toEqual([]);
  expect(findLeftovers(state).leftovers).toEqual([]);

  expect([cared, other].map(stateOf)).toEqual(['running', 'running']);
  for (const process of [cared, other]) {
    signal(process, 'SIGKILL');
  }
});
