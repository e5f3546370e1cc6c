import type { Attempt } from '../cases/case.ts';
import { nameOfCall } from '../cases/case-id.ts';
import type { Violation } from '../cases/violation.ts';
import { type Fact, factOfRead } from '../instruments/effects/facts.ts';
import { isError } from '../instruments/effects/status.ts';
import { alone, type Reply, type Scenario } from '../instruments/harness/entry.ts';
import { type Call, commonTo, hasData } from '../instruments/trace/call.ts';
import { judge, judgeSymptoms } from '../judge/judge.ts';
import { endOf } from '../judge/record.ts';
import { type Context, once } from './attempts/context.ts';
import { caseRequest } from './attempts/request.ts';
import { describeFault, inject, LANES, stepsOfRequest } from './faults/inject.ts';
import { type CallFault, faultsAt } from './faults/plan.ts';
import type { AtCall, Kind } from './kind.ts';

export const ITS_READ = '(its read) ';
const SUBJECT = 'the read';

/** The first read after the write, without a fault. */
export interface ReadModel {
  readonly read: readonly Call[];
  /** Absent where the subject has no read. */
  readonly ofRead?: { readonly scenario: Scenario; readonly facts: readonly Fact[]; extend(): Promise<void> };
}

export const readModelOf = once(async ({ subject, plain, sampler, recorder }): Promise<ReadModel> => {
  const entry = subject.read?.(plain);
  if (entry === undefined) return { read: [] };
  const scenario = alone(entry);
  const facts = [] as Fact[];
  const traces = [] as Call[][];
  async function extend(): Promise<void> {
    for (let time = 0; time < 2; time++) {
      const { send, words } = await sampler.begin(scenario);
      const reply = await send();
      await recorder.rest(0);
      if (isError(reply)) continue;
      facts.push(factOfRead(SUBJECT, reply, words));
      traces.push([...recorder.trace]);
    }
    sampler.masks.learn(facts.map((fact) => [fact]));
  }
  await extend();
  return {
    read: commonTo(traces).filter((call) => hasData(call) && !call.isOfJob),
    ofRead: { scenario, facts, extend },
  };
});

/** A read may fail with its dependency. It may not succeed with other content, then or afterwards. */
export const readFaults: Kind<AtCall<{ fault: CallFault }>, ReadModel> = {
  name: 'read-faults',
  noun: 'faults in reads',
  description: 'Fails the calls of a read, which finds an error that becomes a 404 or an empty list.',
  suites: ['calls'],
  needs: [],
  learn: readModelOf,
  plan({ read, calls }) {
    const written = calls.flatMap(({ writes }) => writes);
    return faultsAt(read)
      .filter(({ fault }) => fault === 'cut' || fault === 'error')
      .map(({ point, fault, isEquivalent }) => ({
        call: ITS_READ + nameOfCall(point),
        fault,
        point,
        isEquivalent,
        rank: fault === 'error' && read.indexOf(point) < 3 ? 1 : 4,
        // The first calls of a framework only check the login.
        whenBrief: {
          rank: fault === 'cut' ? 4 : point.touches.some((table) => written.includes(table)) ? 1 : 2,
          quota: { of: 'faults in reads', most: 2 },
        },
      }));
  },
  caseOf({ point, fault }, context, { read, ofRead }) {
    if (ofRead === undefined) throw new TypeError('a subject without a read has no such case');
    return {
      requests: [caseRequest(context, ofRead.scenario, read)],
      attempt: context.verifier.checked(() => faultRead(context, ofRead, point, fault), true),
      relearn: ofRead.extend,
      recheck: () => context.sampler.extend(context.plain, 1),
    };
  },
};

async function faultRead(
  context: Context,
  { scenario, facts }: NonNullable<ReadModel['ofRead']>,
  point: Call,
  fault: CallFault,
): Promise<Attempt | null> {
  const { sampler, recorder, verifier } = context;
  const { send, words } = await sampler.begin(scenario);
  const reply = await inject(context, point, fault, send);
  if (reply === null) return null;
  await recorder.rest(0);
  const { event, mark } = describeFault(context, point, fault);
  const steps = stepsOfRequest(context, reply, words, mark);
  const { without, honestErrors = false } = context.application.requests.promises ?? {};
  const violationsOf = (one: Reply) =>
    judge({
      of: 'faulted-read',
      expected: sampler.linesOf([facts[0]!]),
      found: sampler.linesOf([factOfRead(SUBJECT, one, words)]),
      reply: endOf(one),
      dependency: point.dependency,
      mayDiffer: without?.[point.dependency]?.includes('read') === true,
      honestErrors,
    });
  async function afterwards(): Promise<readonly Violation[]> {
    const again = await send();
    if (isError(again))
      return judgeSymptoms({ rule: 'no-recovery', subject: SUBJECT, sender: 'read', status: again.code });
    return violationsOf(again).map((violation) => ({ ...violation, when: 'afterwards' }));
  }
  const during = violationsOf(reply);
  return { event, steps, lanes: LANES, violations: during.length > 0 ? during : await verifier.untilRight(afterwards) };
}
