import { type Attempt, type Case, NOTHING, type RerunOptions } from '../../cases/case.ts';
import type { Step } from '../../cases/steps.ts';
import type { Violation } from '../../cases/violation.ts';
import type { Fact } from '../../instruments/effects/facts.ts';
import { tableOf } from '../../instruments/effects/names.ts';
import { getOrInsert } from '../../instruments/get-or-insert.ts';
import { type Execution, LETTERS } from '../../instruments/harness/execution.ts';
import { brief } from '../../instruments/trace/call.ts';
import { followedUp } from '../../judge/judge.ts';
import { isFailure, onlyWarns } from '../../judge/levels.ts';
import { endsOf, lanesOf } from '../../judge/record.ts';
import { mayBePreparation } from '../../judge/signs/leftovers.ts';
import { noiseOf } from '../../judge/signs/noise.ts';
import { withBrokenReads } from '../attempts/broken-reads.ts';
import { type Context, once } from '../attempts/context.ts';
import { graderIn, judged } from '../attempts/judged.ts';
import { caseRequest } from '../attempts/request.ts';
import { rerunOf } from '../attempts/rerun.ts';
import { holdWhileJobRuns } from './before-job.ts';
import { type Raced, standsFor } from './equivalent-holds.ts';
import type { Hold } from './holds.ts';
import { interleave } from './interleave.ts';
import type { Need, Orders } from './orders.ts';
import { RewoundRaces } from './rewound.ts';

const rewoundRacesOf = once((context) => new RewoundRaces(context));

const racedByPair = new WeakMap<Orders, Raced[]>();
export const racedOf = (orders: Orders): Raced[] => getOrInsert(racedByPair, orders, () => []);

/** The change logs that the runs without a race add to. A table under `compare` is none. */
const logsIn = (orders: Orders): readonly string[] =>
  orders
    .expected()
    .endings.flatMap(({ lines }) => lines.flatMap(({ isLogged, fact }) => (isLogged ? tableOf(fact) : [])));

export function raceOf(context: Context, orders: Orders, hold: Hold): Case {
  const { calls, callsAsSecond, serial, relearn, recheck } = orders;
  const passed = rewoundRacesOf(context).add(serial, (execution) => passesOn(context, execution, orders, hold));
  const disturb = (execution: Execution) => raced(context, execution, orders, hold);
  const repeat = { scenario: orders, orders: serial.map(({ order }) => order), disturb };
  return {
    requests: calls.map((own, lane) => caseRequest(context, orders, own, lane)),
    attempt: async () => (await passed()) ?? withBrokenReads(context, await attemptOf(context, orders, hold), repeat),
    isEquivalent() {
      const logs = logsIn(orders);
      return racedOf(orders).some((one) => standsFor(one, hold, calls[hold.held], logs));
    },
    callsAsSecond,
    relearn,
    recheck,
    rerun: () => ({
      ...rerunOf(context, serial, (options) => rerun(context, orders, hold, options)),
      hold,
      lanes: orders.held,
    }),
  };
}

/** With one look, and by the references so far. It stands for no other hold. */
async function rerun(context: Context, orders: Orders, own: Hold, options: RerunOptions): Promise<Attempt | null> {
  const hold: Hold = options.hold ? { ...own, ...options.hold, action: 'hold' } : own;
  const execution = await context.sampler.begin(orders);
  await using _ = await options.prepare?.();
  const end = await raced(context, execution, orders, hold, []);
  if (end === null) return null;
  const ofResponses = end.judgeResponses();
  const hangs = ofResponses.some(({ rule }) => rule === 'hang');
  return described(context, orders, hold, end, hangs ? [] : await end.look(), ofResponses);
}

/** Runs the race, and gives the means to judge it. Null: its call was not made. @param done gets its interleaving */
async function raced(context: Context, execution: Execution, orders: Orders, hold: Hold, done = racedOf(orders)) {
  const { sampler } = context;
  const interleaving = await (hold.isBeforeJob ? holdWhileJobRuns : interleave)(context, execution, orders, hold);
  if (interleaving === null) return null;
  const { wait, midJob, steps } = interleaving;
  done.push({ hold, wait, steps });
  const calls = steps.flatMap(({ call }: Step) => call ?? []);
  const lanes = lanesOf(orders.entries, steps);
  function judge(facts: readonly Fact[]): readonly Violation[] {
    const responses = sampler.linesOf(execution.responses());
    const race = { replies: endsOf(execution.replies), lines: sampler.linesOf(facts), calls, responses };
    return judged(context, { of: 'race', race, expected: orders.expected(), lanes, midJob });
  }
  return {
    execution,
    steps,
    judge,
    look: async () => judge(await execution.observe()),
    judgeResponses: () =>
      judged(context, { of: 'responses', replies: endsOf(execution.replies), expected: orders.expected(), lanes }),
  };
}

type End = NonNullable<Awaited<ReturnType<typeof raced>>>;

/** A race that has lacked references for its verdict, with all that it has left. */
interface Kept {
  readonly end: End;
  readonly facts: readonly Fact[];
  readonly need: Need;
}

/** With one look, and no wait for repairs. */
async function passesOn(context: Context, execution: Execution, orders: Orders, hold: Hold): Promise<boolean> {
  const found = await context.verifier.checked(async () => {
    const end = await raced(context, execution, orders, hold);
    if (end === null) return null;
    const ofResponses = end.judgeResponses();
    return { ...NOTHING, violations: ofResponses.length > 0 ? ofResponses : await end.look() };
  }, false)();
  return found?.violations.length === 0;
}

/**
 * Most references are taken only once a race differs, and they replace the state of that race. But a fork without any work left can
 * repair nothing. So its end is kept, and judged after those references. Only a failure then needs the race once more.
 */
async function attemptOf(context: Context, orders: Orders, hold: Hold): Promise<Attempt | null> {
  const { verifier } = context;
  let kept: Kept | undefined;
  const attempt = await verifier.checked(() => race(context, orders, hold, (one) => (kept = one)), false)();
  if (kept === undefined) return attempt;
  const ofState = attempt?.violations.length === 0 ? await judgeKept(context, orders, kept) : undefined;
  if (ofState !== undefined) return described(context, orders, hold, kept.end, ofState);
  return verifier.checked(() => race(context, orders, hold), false)();
}

/** Undefined where the verdict needs the live state, as for a wait or a retry. */
async function judgeKept(context: Context, orders: Orders, { end, facts, need: first }: Kept) {
  let violations: readonly Violation[];
  let need: Need | undefined = first;
  do {
    await orders.complete(need);
    violations = end.judge(facts);
    need = needOf(context, end.execution, violations);
  } while (need !== undefined && !orders.has(need));
  const hasLoser = end.execution.replies.some((reply) => reply?.outcome !== 'accepted');
  const mayHealByRetry = hasLoser && violations[0]?.rule === 'no-serial-order';
  return mayHealByRetry || violations.some(isFailure) ? undefined : violations;
}

/** @param keep takes the end of a race that lacks references, which then has no violation yet */
async function race(
  context: Context,
  orders: Orders,
  hold: Hold,
  keep?: (kept: Kept) => void,
): Promise<Attempt | null> {
  const { sampler, sandbox, recorder } = context;
  const execution = await sampler.begin(orders);
  const end = await raced(context, execution, orders, hold);
  if (end === null) return null;
  const ofResponses = end.judgeResponses();
  const hangs = ofResponses.some(({ rule }) => rule === 'hang');
  const atOnce = hangs ? [] : await end.look();
  const need = needOf(context, execution, atOnce);
  if (need !== undefined && !orders.has(need)) {
    if (keep !== undefined && sandbox?.forks && ofResponses.length === 0 && (await recorder.isOver())) {
      keep({ end, need, facts: await execution.observeWithReads() });
      return NOTHING;
    }
    await orders.complete(need);
    return race(context, orders, hold);
  }
  const ofState = need === undefined ? atOnce : await judgeEnd(context, execution, startingWith(atOnce, end.look));
  return described(context, orders, hold, end, ofState, ofResponses);
}

function described(
  { requester }: Context,
  orders: Orders,
  { held, point, action, isBeforeJob }: Hold,
  { execution, steps }: End,
  ofState: readonly Violation[],
  ofResponses: readonly Violation[] = [],
): Attempt {
  const names = orders.names.map((name, lane) => `${LETTERS[lane]} (${name})`);
  const placeOf = (lane: number) => (requester.servers.length > 1 ? ` at ${requester.servers[lane]!.name}` : '');
  return {
    event: `${point.isOfJob ? 'the job of ' : ''}${names[held]} was held ${action === 'hold' ? 'after' : 'before the commit of'} "${brief(point)}" while ${isBeforeJob ? 'the job of ' : ''}${names[1 - held]} ran`,
    violations: ofState.some(isFailure) ? ofState : [...ofResponses, ...ofState],
    statuses: {
      found: execution.replies.map((reply) => reply?.code),
      sound: orders.expected().endings.map(({ name, order, replies }) => ({
        name,
        isSerial: order.length === 2,
        statuses: replies.map((reply) => reply?.code),
      })),
    },
    lanes: orders.names.map((name, lane) => `${LETTERS[lane]}: ${name}${placeOf(lane)}`),
    steps,
  };
}

function startingWith<Result>(first: Result, next: () => Promise<Result>): () => Promise<Result> {
  const given = [first];
  return async () => given.pop() ?? next();
}

/** Undefined where the race has ended as a run without one. */
function needOf({ sandbox }: Context, { replies }: Execution, violations: readonly Violation[]): Need | undefined {
  if (violations.length === 0) return undefined;
  const accepted = replies.filter((reply) => reply?.outcome === 'accepted' && !reply.comesAgain).length;
  if (!sandbox?.forks || accepted === 0 || replies.some((reply) => reply?.entry.kind === 'call')) return 'neither';
  // No run of one request alone explains a race that differs only in a change log.
  const isNoise = (violation: Violation): boolean =>
    violation.rule === 'no-serial-order' &&
    noiseOf(violation) !== undefined &&
    violation.effect?.differences.minor.length === 0;
  return accepted === 2 && violations.every(isNoise) ? 'serial' : 'alone';
}

/** The loser of a race may leave rows that its retry uses, such as an empty cart. */
async function judgeEnd(
  context: Context,
  execution: Execution,
  look: () => Promise<readonly Violation[]>,
): Promise<readonly Violation[]> {
  const { replies } = execution;
  const violations = await context.verifier.untilRight(look);
  const [first] = violations;
  const loser = replies.findIndex((reply) => reply?.outcome !== 'accepted');
  if (first?.rule !== 'no-serial-order' || loser < 0) return violations;
  if (!mayBePreparation(first, graderIn(context, { after: 'race', outcomes: [] }))) return violations;
  const { outcome } = await execution.complete(loser);
  const isHealed = outcome === 'accepted' && (await look()).every(onlyWarns);
  return isHealed ? [followedUp(first, { end: 'healed-by-retry' })] : violations;
}
