import type { Attempt, Quota } from '../cases/case.ts';
import { nameOfCall } from '../cases/case-id.ts';
import { callSteps, requestStep, responseStep, type Step } from '../cases/steps.ts';
import type { Violation } from '../cases/violation.ts';
import { isError } from '../instruments/effects/status.ts';
import { alone, type Entry, exchangeOf, NotServed } from '../instruments/harness/entry.ts';
import { entryIn } from '../instruments/harness/reference.ts';
import { brief, type Call } from '../instruments/trace/call.ts';
import { WAITS } from '../instruments/trace/waits.ts';
import { judgeSymptoms } from '../judge/judge.ts';
import type { Context } from './attempts/context.ts';
import { caseRequest, requestOf } from './attempts/request.ts';
import { type PoolUse, poolUseIn } from './bursts/pool.ts';
import { restoreService, untilServed } from './bursts/recovery.ts';
import { Burst } from './bursts/send.ts';
import type { AtCall, Kind } from './kind.ts';
import { ITS_READ } from './read-faults.ts';

const quota: Quota = { of: 'bursts', most: 3, isForRun: true };

interface Known {
  readonly isUnfit?: boolean;
  /** Other entries stand for it, unless it takes a second connection. */
  readonly isSpared?: boolean;
  readonly reader?: Entry;
  readonly read?: readonly Call[];
}

/** Holds more requests than the pool has connections, and releases them. Any of them may fail, but a later one has to work. */
export const burst: Kind<AtCall<PoolUse & { isOfRead: boolean }>, Known> = {
  name: 'burst',
  noun: 'bursts',
  description:
    'Holds more requests than the pool has connections, and releases them together. The server has to recover afterwards.',
  suites: ['races'],
  needs: ['concurrency', 'connections'],
  runsLast: true,
  breaks: 'connections',
  async learn({ plain, subject, requester, recorder, learnt, run }) {
    const entry = entryIn(plain);
    if (requester.gateBefore(entry) || run.selection === 'quick') return { isUnfit: true };
    const hasSlowJobs = (await requester.profileOf(entry)).quietMs > WAITS.firstJob.ms;
    const isSpared = hasSlowJobs || learnt.bursts.size >= quota.most || learnt.bursts.has(entry.name);
    const reader = subject.read?.(plain);
    if (reader === undefined || (await (await requester.fresh(reader))()).outcome !== 'accepted') return { isSpared };
    await recorder.rest(0);
    return { isSpared, reader, read: [...recorder.trace] };
  },
  plan: ({ calls, read, isUnfit, isSpared = false }) =>
    [false, true].flatMap((isOfRead) => {
      const use = poolUseIn(isOfRead ? read : calls);
      if (isUnfit || use === undefined) return [];
      const call = `${isOfRead ? ITS_READ : ''}${nameOfCall(use.point)}`;
      const priority = use.beforeSecond ? {} : { quota, isEquivalent: isSpared || isOfRead };
      return { call, fault: 'burst', rank: 5, isOfRead, ...use, ...priority };
    }),
  caseOf(spec, context, { reader, read = [], isSpared }) {
    const entry = spec.isOfRead ? reader! : entryIn(context.plain);
    if (!spec.isOfRead) context.learnt.bursts.add(entry.name);
    return {
      requests: [spec.isOfRead ? caseRequest(context, alone(entry), read) : requestOf(context)],
      occasion: `a burst of ${entry.name} ends`,
      async attempt() {
        // A deadlock may need the waiting requests, which a timeout would remove.
        const short = spec.beforeSecond && (await checkedBurst(context, entry, spec, false));
        const isEnough =
          short && (short.violations.length > 0 || (!isThorough(context) && (isSpared || spec.isOfRead)));
        return isEnough ? short : checkedBurst(context, entry, spec, true);
      },
    };
  },
};

const isThorough = ({ run: { selection } }: Context): boolean => selection === 'all' || typeof selection === 'object';

/** The verifier only adds exits and leaks. Races judge the data, and its plain request would take a rate limit for damage. */
async function checkedBurst(context: Context, entry: Entry, use: PoolUse, awaitsTimeout: boolean) {
  let own: readonly Violation[] = [];
  const found = await context.verifier.checked(async () => {
    const attempt = await runBurst(context, entry, use, awaitsTimeout).catch((thrown) =>
      thrown instanceof NotServed ? null : Promise.reject(thrown),
    );
    own = attempt?.violations ?? [];
    return attempt && { ...attempt, violations: [] };
  }, false)();
  const added = found?.violations.filter(({ rule }) => ['crash', 'open-transaction', 'held-lock'].includes(rule)) ?? [];
  return found && { ...found, violations: [...own, ...added] };
}

async function runBurst(context: Context, entry: Entry, use: PoolUse, awaitsTimeout: boolean): Promise<Attempt | null> {
  const { waitedOut } = context.learnt;
  const { point } = use;
  const sent = new Burst(context, entry, use);
  // Another size shows another pool, or a semaphore before it.
  const poolOf = (size: number): string => `pool ${point.dependency} ${size}`;
  const timeoutMs = WAITS.burst[isThorough(context) ? 'longestTimeoutMs' : 'timeoutMs'];
  const stillWait = await sent.hold((size) => (awaitsTimeout && !waitedOut.has(poolOf(size)) ? timeoutMs : 0));
  const { length: size } = sent.pool;
  if (awaitsTimeout && stillWait && sent.replies.length === 0) waitedOut.add(poolOf(size));
  const isDeadlock = await sent.release();
  const after = await judgeService(context, entry, sent, isDeadlock);
  const attempt = attemptOfBurst(sent, use, isDeadlock);
  return attempt && { ...attempt, violations: [...attempt.violations, ...after] };
}

/** Null: no request was held. */
export function attemptOfBurst(sent: Burst, use: PoolUse, isDeadlock: boolean): Attempt | null {
  const { point, second } = use;
  const { length: size } = sent.pool;
  if (size === 0) return null;
  const end = isDeadlock ? 'then deadlocked the pool' : 'released';
  return {
    event: `${sent.replies.length} requests came at once, of which ${size} were held at "${brief(point)}" and ${end}`,
    violations: judgeSymptoms(
      isDeadlock && { rule: 'pool-deadlock', subject: point.dependency, waiting: size, second },
    ),
    lanes: ['each request of the burst'],
    steps: stepsOf(sent, use, isDeadlock),
  };
}

async function judgeService(
  context: Context,
  entry: Entry,
  { states }: Burst,
  isDeadlock: boolean,
): Promise<readonly Violation[]> {
  const { application, requester, learnt, log } = context;
  const wait = `service ${entry.name}`;
  // A deadlock has its own finding, so it fails only where no usual timeout of a pool ends it.
  const isBrief = (application.requests.promises?.within !== undefined && !isDeadlock) || learnt.waitedOut.has(wait);
  const state = states[0]!;
  const reply = await untilServed(context, entry, state, Math.max(requester.withinMs, isBrief ? 0 : WAITS.recovery.ms));
  if (reply === undefined) return [];
  await restoreService(context, entry, state);
  if (!isError(reply)) {
    log.leaveOut(
      `the recovery from a burst of ${entry.name}`,
      `later requests get ${reply.code}, as from a rate limit`,
    );
    return [];
  }
  learnt.waitedOut.add(wait);
  return judgeSymptoms({
    rule: 'no-recovery',
    subject: 'a plain request',
    sender: 'plain',
    exchange: exchangeOf(reply),
  });
}

function stepsOf(
  { replies, pool, states }: Burst,
  { point, beforeSecond, second }: PoolUse,
  isDeadlock: boolean,
): Step[] {
  const reply = replies.find(isError) ?? replies[0]!;
  const { words } = states[0]!;
  const { length: failed } = replies.filter(isError);
  return [
    requestStep(0, reply, words),
    ...callSteps([point], () => 0),
    { lane: 0, kind: 'fault', text: `${pool.length} of ${replies.length} are held, and released together` },
    ...callSteps(isDeadlock && beforeSecond && beforeSecond.id !== point.id ? [beforeSecond] : [], () => 0),
    { lane: 0, kind: 'note', text: isDeadlock ? 'waits for a second connection' : `${failed} fail` },
    ...callSteps(isDeadlock && second ? [second] : [], () => 0),
    responseStep(0, reply, words),
  ];
}
