import type { Json } from '@qflow/checkers';
import * as z from 'zod';
import type { Cluster, ClusterNode } from '../cluster/cluster.ts';
import { clockSkewed } from '../cluster/harms/clock-skewed.ts';
import { describeSelection } from '../cluster/selection.ts';
import type { Fault, Proof } from './fault.ts';
import { control, faultDataSchema, harmEach, leftOn, type OptionsOf } from './fault-options.ts';
import { jumpClock } from './jump-clock.ts';

const DAY_MS = 86_400_000;
const options = {
  /** By how much the calendar is ahead; behind, where it is negative. */
  aheadMs: z.number().min(-DAY_MS).max(DAY_MS).default(0),
  /** Milliseconds that the clock counts in a true one: of the calendar, of measured time and of timers. */
  rate: z.number().min(0.1).max(10).default(1),
};

export const skewClockSchema = faultDataSchema('skew-clock', options);

const POLL_MS = 20;
const SEEN_WITHIN_MS = 5_000;
const ANSWERS_WITHIN_MS = 500;
/** What the machine's own calendar may be adjusted by meanwhile, and what rounding takes. */
const CLOSE_MS = 50;

/**
 * Sets a node's clock ahead or behind, or makes it run too fast or too slow.
 *
 * The clock of the machine, and the connections, keep the right time. The harm ends with the process, too.
 */
export function skewClock(asked: OptionsOf<typeof skewClockSchema>): Fault {
  const { nodes, aheadMs, rate } = skewClockSchema.parse({ kind: 'skew-clock', ...asked });
  const told = [
    ...(aheadMs === 0 ? [] : [`${Math.abs(aheadMs)} ms ${aheadMs > 0 ? 'ahead' : 'behind'}`]),
    ...(rate === 1 ? [] : [`to ${rate} times the speed`]),
  ];
  if (told.length === 0) throw new RangeError('a clock that is right is no fault: give aheadMs, rate, or both');

  const skew: Fault = {
    name: 'skew-clock',
    wording: { nodes: 'given a wrong clock' },
    data: { kind: 'skew-clock', nodes, aheadMs, rate },
    needs: [clockSkewed.name],
    nodes,
    describe: () => `set the clock of ${describeSelection(nodes)} ${told.join(' and ')}`,

    async inject(cluster, victims, healing) {
      const processes = control(cluster, 'processes');
      const lives = victims.map((node) => processes.identityOf(node));
      const before = await readClocks(cluster);
      await harmEach(cluster, victims, healing, clockSkewed, () => ({ aheadMs, rate }));
      return Object.fromEntries(
        victims.map(({ name }, place) => [name, { before: before.get(name) ?? null, life: lives[place]!.startTime }]),
      ) satisfies Captured as unknown as Json;
    },

    prove: (cluster, victims, captured) =>
      untilShown(cluster, victims, captured, (before, first, now) => {
        if (aheadMs !== 0 && mayBeRight(before, now)) return 'the calendar may be right';
        return rate !== 1 && mayRunAt(1, first, now) ? 'the clock may run at its usual speed' : null;
      }),

    async proveHealed(cluster, victims, captured) {
      const left = await leftOn(cluster, victims, clockSkewed);
      if (left !== null) return { proved: false, reason: left };
      const processes = control(cluster, 'processes');
      // A clock is wrong until its process ends at the latest.
      const same = victims.filter((node) => {
        return processes.identityOf(node).startTime === (captured as unknown as Captured)[node.name]?.life;
      });
      return untilShown(cluster, same, captured, (before, first, now) => {
        if (!mayBeRight(before, now)) return 'the calendar is wrong';
        return rate !== 1 && mayRunAt(rate, first, now) ? `the clock may run at ${rate} times the speed` : null;
      });
    },
  };
  return { ...skew, fallback: jumpClock(skew, { aheadMs, rate }) };
}

/** What a node said of its time when it was asked how it is, between two moments of the run's clock. */
type Reading = NonNullable<Awaited<ReturnType<Cluster['observe']>>[number]['clock']> & {
  readonly fromMs: number;
  readonly toMs: number;
};

type Captured = { readonly [node: string]: { readonly before: Reading | null; readonly life: string } };

/**
 * Reads what the nodes themselves go by, as they tell anybody who asks, and not on the way on which the clocks were set,
 * until nothing is lacking.
 */
async function untilShown(
  cluster: Cluster,
  victims: readonly ClusterNode[],
  captured: Json,
  lacks: (before: Reading, first: Reading, now: Reading) => string | null,
): Promise<Proof> {
  const endMs = nowMs(cluster) + SEEN_WITHIN_MS;
  const firsts = new Map<string, Reading>();
  for (;;) {
    const readings = await readClocks(cluster);
    const found = victims.map(({ name }) => {
      const before = (captured as unknown as Captured)[name]?.before ?? null;
      const now = readings.get(name);
      if (before === null || now === undefined) return { name, lacking: 'it does not tell its time' };
      const first = firsts.get(name) ?? now;
      firsts.set(name, first);
      return { name, lacking: lacks(before, first, now), aheadMs: Math.round(offsetOf(now) - offsetOf(before)) };
    });
    const lacking = found.find((one) => one.lacking !== null);
    if (lacking === undefined) {
      return { proved: true, evidence: found.map(({ name, aheadMs = null }) => ({ node: name, aheadMs })) };
    }
    if (nowMs(cluster) >= endMs) return { proved: false, reason: `${lacking.name}: ${lacking.lacking}` };
    await cluster.clock.sleep(POLL_MS);
  }
}

async function readClocks(cluster: Cluster): Promise<ReadonlyMap<string, Reading>> {
  const fromMs = nowMs(cluster);
  const observations = await cluster.observe(ANSWERS_WITHIN_MS);
  const toMs = nowMs(cluster);
  return new Map(
    observations.flatMap(({ node, clock }) => (clock === undefined ? [] : [[node.name, { ...clock, fromMs, toMs }]])),
  );
}

/** From the run's clock to the calendar, as exactly as can be told. */
const offsetOf = ({ calendarMs, fromMs, toMs }: Reading): number => calendarMs - (fromMs + toMs) / 2;

/** Whether the calendar went as the run's clock did, whenever in their moments the two readings were taken. */
function mayBeRight(before: Reading, now: Reading): boolean {
  const doubtMs = CLOSE_MS + (before.toMs - before.fromMs + now.toMs - now.fromMs) / 2;
  return Math.abs(offsetOf(now) - offsetOf(before)) <= doubtMs;
}

/** Whether a clock at this rate could have counted what lies between two readings, whenever they were taken. */
function mayRunAt(rate: number, first: Reading, now: Reading): boolean {
  const countedMs = now.monotonicMs - first.monotonicMs;
  return countedMs >= (now.fromMs - first.toMs) * rate && countedMs <= (now.toMs - first.fromMs) * rate;
}

const nowMs = ({ clock }: Cluster): number => clock.nowNs() / 1e6;
