/**
 * Races an entry with its duplicate from a state that the tool has made, since the test's own data trips no check.
 *
 * A kind finds such a state by a probe: a stock of 2 in place of 10, say. The serial orders then run from that very state, so a race
 * is only compared with what the application does there without one. The finding names the change.
 */
import type { RowEdit } from '@qflow/protocols/readers';
import type { Case } from '../../cases/case.ts';
import type { Data } from '../../cases/data.ts';
import type { Entry, Origin } from '../../instruments/harness/entry.ts';
import { entryIn, firstSampleOf, traceIn } from '../../instruments/harness/reference.ts';
import { type Call, isAmong } from '../../instruments/trace/call.ts';
import { type Context, once } from '../attempts/context.ts';
import { tentatively } from '../attempts/tentatively.ts';
import type { Hold } from './holds.ts';
import { writtenBy } from './holds.ts';
import { learnOrders, type Orders } from './orders.ts';
import { isStopped, isStoppedByCheck, probe, repeatedOrigin, type Sent } from './probe.ts';
import { raceInAnyProcesses } from './two-processes.ts';

/** Each run from the state repeats them, so the number is small. An entry with jobs is slower, and gets fewer. */
const MOST_REPEATS = { usual: 12, withJobs: 2 };

export interface ChangedState {
  /** The partner, as the names of cases have it. It holds no value, so that ids stay. */
  readonly partner: string;
  /** Such as `with dishes.portions set to 2`. */
  readonly change: string;
  readonly origin: Origin;
  /** The entry, where it differs from that of the test. */
  readonly entry?: Entry;
  /** The table that has lost a row which the application may always have. Its findings are only notes. */
  readonly withoutRowOf?: string;
  /** The call that decides. Default: the last read of the stopped duplicate in a table that the entry writes. */
  readonly check?: Call | undefined;
}

export type ChangedOrders = Orders & Pick<ChangedState, 'change' | 'withoutRowOf' | 'check'>;

export const dataOf = once(({ subject }): Promise<Data> | undefined => subject.data?.());

export function mostRepeatsOf({ plain }: Context): number {
  const hasJobs = traceIn(firstSampleOf(plain)).some(({ isOfJob }) => isOfJob);
  return hasJobs ? MOST_REPEATS.withJobs : MOST_REPEATS.usual;
}

/** The entry of one lane, in the first run of "A, then B". */
export function sentIn({ serial }: Orders, lane: number): Sent {
  const sample = firstSampleOf(serial[0]);
  return { reply: sample.replies[lane]!, calls: traceIn(sample, lane) };
}

/** Repeats the entry until a check stops it. Gives the state before the last accepted one, and the number of repeats before that. */
export async function beforeRefusal(context: Context, origin: Origin, mostRepeats: number) {
  const entry = entryIn(context.plain);
  const sent = await probe(context, origin, Array<Entry>(mostRepeats + 2).fill(entry));
  if (sent === undefined || sent.length < 2 || !isStoppedByCheck(sent.at(-1)!)) return undefined;
  const repeats = sent.length - 2;
  return { repeats, origin: repeats === 0 ? origin : repeatedOrigin(context, origin, entry, repeats) };
}

/** Such as `with crates.apples set to 4 and crates.sold set to 996`, or `after 3 earlier repeats`. Empty without any change. */
export function describeChange(edits: readonly RowEdit[], repeats: number): string {
  const values = edits.flatMap(({ table, cells = {} }) =>
    Object.entries(cells).map(([column, cell]) => `${table}.${column} set to ${cell}`),
  );
  return [
    ...(values.length > 0 ? [`with ${values.join(' and ')}`] : []),
    ...(repeats > 0 ? [`after ${repeats} earlier ${repeats === 1 ? 'repeat' : 'repeats'}`] : []),
  ].join(', ');
}

/** Undefined where the state does not serve the entry again, or its rows differ from run to run. */
export async function learnChanged(context: Context, state: ChangedState): Promise<ChangedOrders | undefined> {
  const { partner, origin, entry = entryIn(context.plain), ...more } = state;
  const names = [context.subject.name, partner] as const;
  const pair = { names, origin, entries: [entry, entry], held: [0] } as const;
  const orders = await tentatively(context, () => learnOrders(context, pair));
  if (orders === undefined) return undefined;
  const first = sentIn(orders, 0);
  if (isStopped(first) || changesRepeatedRows(context, orders)) return undefined;
  const written = [...writtenBy(first.calls)];
  const isCheck = ({ kind, touches }: Call): boolean => kind === 'read' && touches.some((one) => isAmong(one, written));
  return { ...orders, ...more, check: more.check ?? sentIn(orders, 1).calls.findLast(isCheck) };
}

/** The rows that repeats have added get new keys in each run, so a change of one cannot be compared. */
function changesRepeatedRows({ plain }: Context, { serial }: Orders): boolean {
  const added = firstSampleOf(plain).facts.flatMap(({ kind, subject }) => (kind === 'added' ? subject : []));
  const known = firstSampleOf(plain).facts.map(({ row }) => row);
  return firstSampleOf(serial[0]).facts.some(
    ({ subject, row }) => row && added.includes(subject) && !known.includes(row),
  );
}

export function changedRaceOf(context: Context, orders: ChangedOrders, hold: Hold): Case {
  const { change, withoutRowOf } = orders;
  const race = raceInAnyProcesses(context, orders, hold);
  return {
    ...race,
    async attempt() {
      const attempt = await race.attempt();
      if (attempt === null) return null;
      const violations = attempt.violations.map((one) => ({ ...one, change, ...(withoutRowOf && { withoutRowOf }) }));
      return { ...attempt, event: `${change}, ${attempt.event}`, violations };
    },
  };
}
