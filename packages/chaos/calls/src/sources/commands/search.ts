import { groupsOf, isNonEmpty } from '@qflow/core';
import { traitsOf } from '@qflow/protocols';
import { whyUnguarded } from '@qflow/systems';
import { type CommandReply, commandEntry } from '../../engine/entries/command.ts';
import type { Entry, Origin } from '../../instruments/harness/entry.ts';
import type { Instruments } from '../../instruments/harness/instruments.ts';
import { Unanswered } from '../../instruments/harness/outside-calls.ts';
import type { Change } from '../../instruments/state/stores.ts';
import { type Call, hasData, isAmong } from '../../instruments/trace/call.ts';
import { meets } from '../../instruments/trace/timers.ts';
import { WAITS } from '../../instruments/trace/waits.ts';
import { changedCells } from '../../plan/effects.ts';
import { Untested } from '../../plan/model/untested.ts';

/** Each state costs a run. The search goes on to `withoutWork` while none has given the command work. */
const MOST_STATES = { usual: 16, withoutWork: 48 };
/** A batch of so many rows has a first, a middle and a last one. */
const BATCH = 3;
const MOST_PARTNERS = 6;

interface Work {
  readonly entry: Entry;
  readonly calls: readonly Call[];
  readonly changes: readonly Change[];
}

type NextWrite = Work & { readonly title: string; readonly isSkipped: boolean };

/** A state that can be restored. */
export interface Moment {
  readonly origin: Origin;
  /** The write that has succeeded in it, and has led to the next moment. */
  readonly next?: NextWrite;
}

/** One run of a command without a fault. */
export interface Trial extends Work {
  readonly moment: Moment;
  readonly reply: CommandReply;
  readonly tookMs: number;
}

/** A trial whose command races with the write that follows its moment. */
export interface Partner extends Trial {
  readonly next: NextWrite;
}

const isSending = ({ protocol }: Change): boolean => traitsOf(protocol).effect === 'sends';

function partsOf(change: Change): readonly string[] {
  const { table, before, after } = change;
  if (isSending(change)) return [`calls ${table}`];
  if (before === undefined || after === undefined) return [`${before === undefined ? 'adds' : 'removes'} ${table}`];
  return changedCells(change).map(({ column }) => `changes ${table}.${column}`);
}

const groupedParts = ({ changes }: Work) => groupsOf(changes.flatMap(partsOf).sort(), String);

export const effectOf = (work: Work): string =>
  groupedParts(work)
    .map(([part]) => part)
    .join('; ');

/** The most kinds of change win, and then the smallest whole batch. */
function scoreOf(trial: Trial): number {
  const parts = groupedParts(trial);
  const rows = Math.max(...parts.map(({ length }) => length));
  return (BATCH + 1) * parts.length + Math.min(rows, BATCH) + 1 / (rows + 1);
}

const meet = (one: Work, other: Work): boolean => one.calls.some((call) => meets(call, other.calls));

/** Runs a command in the states around the writes that meet its tables. @throws Untested where it works in none */
export async function findWork(instruments: Instruments, command: string, moments: readonly Moment[]) {
  const trials: Trial[] = [];
  const working: Trial[] = [];
  let open = moments.slice(-1);
  while (isNonEmpty(open) && trials.length < MOST_STATES[working.length > 0 ? 'usual' : 'withoutWork']) {
    const { hasWork, ...trial } = await trialAt(instruments, command, open[0]);
    if (trial.reply.meaning === 'timeout')
      throw new Untested({ cause: 'command-fails', response: trial.reply.response });
    // It may have worked on a database of its own, which no rewind reaches.
    if (trial.reply.outcome === 'accepted' && trials.length === 0 && trial.calls.every(({ isOfJob }) => isOfJob))
      throw new Untested({ cause: 'command-unseen' });
    trials.push(trial);
    if (hasWork) working.push(trial);
    open = candidatesIn(moments, trials).filter((one) => !trials.some(({ moment }) => moment === one));
  }
  const [best] = working.toSorted((one, other) => scoreOf(other) - scoreOf(one));
  if (best === undefined) throw whyNoWork(trials);
  const partners = partnersIn(working);
  return {
    best,
    partners: partners.slice(0, MOST_PARTNERS),
    isWhole:
      partners.length <= MOST_PARTNERS &&
      open.every(({ next }) => !next || trials.some(({ moment }) => moment.next?.title === next.title)),
  };
}

/** In rounds with one write of each path. The others come last, since a view or a job may hide where a write meets a command. */
function candidatesIn(moments: readonly Moment[], trials: readonly Trial[]): readonly Moment[] {
  const near = moments.filter(({ next }) => next && trials.some((trial) => meet(trial, next)));
  const rounds = groupsOf(near, ({ next }) => next?.title)
    .flatMap((same) => same.map((moment, round) => ({ moment, round })))
    .sort((one, other) => one.round - other.round);
  const isIdle = trials.every(({ changes, reply }) => changes.length === 0 && reply.outcome === 'accepted');
  return [
    ...moments.slice(0, 1),
    ...rounds.flatMap(({ moment }) => [moments[moments.indexOf(moment) + 1]!, moment]),
    ...(isIdle ? moments : []),
  ];
}

/** One for each path. A write that changes a row of the command comes before one that only shares a table. */
function partnersIn(working: readonly Trial[]): readonly Partner[] {
  const sharesRow = ({ changes, next }: Partner): boolean =>
    next.changes.some(
      ({ table, key, before }) => before && changes.some((one) => one.table === table && one.key === key),
    );
  const all = working
    .flatMap((trial) => (trial.moment.next?.isSkipped === false ? { ...trial, next: trial.moment.next } : []))
    .filter((partner) => sharesRow(partner) || meet(partner, partner.next))
    .sort((one, other) => Number(sharesRow(other)) - Number(sharesRow(one)));
  return groupsOf(all, ({ next }) => next.title).map(([first]) => first);
}

function whyNoWork(trials: readonly Trial[]): Untested {
  const { reply } = trials.find((one) => one.reply.outcome !== 'accepted') ?? {};
  if (reply !== undefined) return new Untested({ cause: 'command-fails', response: reply.error ?? reply.response });
  const tables = trials.flatMap(({ calls }) => calls.flatMap(({ isEmpty, touches }) => (isEmpty ? touches : [])));
  return new Untested({ cause: 'no-work', states: trials.length, tables: [...new Set(tables)].slice(0, BATCH) });
}

async function trialAt(instruments: Instruments, command: string, moment: Moment) {
  const { recorder, requester, stores, outside } = instruments;
  const entry = commandEntry(instruments, command, moment.origin);
  const missed = outside.begin();
  const send = await requester.fresh(entry);
  async function run(): Promise<Trial> {
    await recorder.begin();
    await stores.mark();
    const beganMs = recorder.nowMs;
    const reply = (await send()) as CommandReply;
    const tookMs = recorder.nowMs - beganMs;
    await recorder.rest(WAITS.silence.ms);
    const writes = recorder.trace.some((call) => !call.isOfJob && (call.isDurable || call.mayWrite));
    if (writes && requester.hasBackground) await requester.listen();
    const calls = [...recorder.trace];
    const written = calls.flatMap((call) => call.writes);
    // Beside a database, a key that expires is a lock.
    const isWork = ({ table, expires }: Change): boolean =>
      !(expires && stores.hasDatabase) && (isAmong(table, written) || !recorder.background.writes(table));
    return { entry, moment, reply, tookMs, calls, changes: writes ? (await stores.changes()).filter(isWork) : [] };
  }
  const trial = await run();
  const unguarded = await whyUnguarded(instruments.application, instruments.run.cluster);
  if (unguarded !== null) throw new Error(unguarded);
  const unanswered = missed();
  if (unanswered !== undefined) throw new Unanswered(unanswered);
  const isIdle = trial.changes.length === 0 || (findsNothing(trial) && effectOf(await run()) === effectOf(trial));
  return { ...trial, hasWork: trial.reply.outcome === 'accepted' && !isIdle };
}

/** Such a run may only have noted that it has run. */
function findsNothing({ calls, changes }: Trial): boolean {
  const changed = changes.map(({ table }) => table);
  const others = calls.filter((call) => hasData(call) && call.touches.some((table) => !isAmong(table, changed)));
  return !changes.some(isSending) && others.length > 0 && others.every(({ isEmpty }) => isEmpty);
}
