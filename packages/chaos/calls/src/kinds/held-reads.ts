import type { Attempt, Quota } from '../cases/case.ts';
import { nameOfCall } from '../cases/case-id.ts';
import { type Fact, factOfRead } from '../instruments/effects/facts.ts';
import { Masks } from '../instruments/effects/masks.ts';
import type { Reply, Scenario } from '../instruments/harness/entry.ts';
import { entryIn } from '../instruments/harness/reference.ts';
import { sendIntoTrap } from '../instruments/harness/trapped.ts';
import { brief, type Call, closingCallIn, queriesOf } from '../instruments/trace/call.ts';
import { WAITS } from '../instruments/trace/waits.ts';
import { judge } from '../judge/judge.ts';
import type { CaseRecord } from '../judge/record.ts';
import type { Context } from './attempts/context.ts';
import { caseRequest, requestOf } from './attempts/request.ts';
import type { AtCall, Kind } from './kind.ts';
import { writtenBy } from './races/holds.ts';
import { Script } from './races/script.ts';

const quota: Quota = { of: 'held reads', most: 3 };

/** @property scenario has the write in its first lane, and the read in its second */
type HeldRead = { readonly scenario: Scenario; readonly name: string; readonly calls: readonly Call[] };

/** Holds a read between two queries while a write runs. Its response has to be that of before, or that of after. */
export const heldReads: Kind<AtCall<{ held: number }>, { heldReads: readonly HeldRead[] }> = {
  name: 'held-reads',
  noun: 'races of a read with a write',
  description:
    'Holds a read between two queries while a write runs, which finds a total from two snapshots. A mere mix of old and new fields is a note.',
  suites: ['races'],
  needs: ['concurrency'],
  runsLast: true,
  async learn({ subject, plain, sampler, recorder, requester }) {
    const all: HeldRead[] = [];
    for (const read of requester.gateBefore(entryIn(plain)) ? [] : (subject.readsBeside?.() ?? [])) {
      const scenario = { ...plain.scenario, entries: [entryIn(plain), read] as const };
      const { send } = await sampler.begin(scenario);
      // A case reads before its hold too, which may fill a cache.
      if ((await send(1)).meaning !== 'ok') continue;
      await recorder.begin();
      await send(1);
      await recorder.rest(0);
      all.push({ scenario, name: read.name, calls: [...recorder.trace] });
    }
    return { heldReads: all };
  },
  plan: ({ name, calls: ofWrite, heldReads: all = [] }) =>
    all.flatMap(({ name: reader, calls }, held) => {
      const early = queriesOf(calls, [...writtenBy(ofWrite)]).slice(0, -1);
      // The first queries of a framework only check the login.
      return [...early.toReversed(), ...(early.length > 0 ? closingCallIn(calls) : [])].map((point, rank) => ({
        call: `(${reader}) ${nameOfCall(point)}`,
        fault: `read during ${name}`,
        point,
        held,
        rank,
        quota: { ...quota, most: 3 * quota.most },
        whenBrief: { quota },
      }));
    }),
  caseOf({ point, held }, context, { heldReads: all }) {
    const { scenario, calls } = all[held]!;
    return {
      requests: [requestOf(context), caseRequest(context, scenario, calls, 1)],
      attempt: context.verifier.checked(() => race(context, scenario, point), false),
    };
  },
};

async function race(context: Context, scenario: Scenario, point: Call): Promise<Attempt | null> {
  const { sampler, requester } = context;
  const [writer, reader] = scenario.entries.map(({ name }) => name) as [string, string];
  const execution = await sampler.begin(scenario);
  const { replies, words } = execution;
  const read = () => execution.send(1);
  const before = [await read(), await read()];
  const { request, isTrapped } = await sendIntoTrap(context, point, 'hold', read);
  if (!isTrapped) return null;
  const { clock } = context.run.cluster;
  const heldFromNs = clock.nowNs();
  const script = new Script(context, words).request(1, request).calls(1);
  const write = execution.send(0);
  write.catch(() => undefined);
  const { quietMs } = await requester.profileOf(scenario.entries[0]);
  const isDone = (): boolean => replies[0] !== undefined && requester.areJobsDone([replies[0]]);
  await script.hold(
    1,
    () => isDone() || context.recorder.quietMs > WAITS.hold.stalledMs + quietMs,
    WAITS.hold.mostMs + quietMs,
    writer,
  );
  // Otherwise the read may rightly show a state between two commits of the write.
  const hasEnded = isDone();
  const heldMs = (clock.nowNs() - heldFromNs) / 1e6;
  await script.request(0, write).calls(0).release(1);
  const [raced, written] = await Promise.all([request, write]);
  await execution.rest([0]);
  const steps = await script.response(0, written).calls(1, 0).response(1, raced).steps;
  const after = [await read(), await read()];
  const factOf = (reply: Reply): Fact => factOfRead(reader, reply, words);
  const { ignore } = context.application.requests;
  const look = () => judge(recordOf(factOf(raced), before.map(factOf), after.map(factOf), ignore));
  // The hold itself lengthens a duration that the response reports. A read that is held as long, but alone, gives that field its mask.
  if (hasEnded && look().some(({ mismatch }) => mismatch)) {
    const alone = await heldAlone(context, point, read, heldMs);
    if (alone.meaning === 'ok') after.push(alone);
  }
  return {
    event: `${reader} was held after "${brief(point)}" while ${writer} ran`,
    violations: hasEnded ? look() : [],
    lanes: [`A: ${writer}`, `B: ${reader}`],
    steps,
  };
}

async function heldAlone(context: Context, point: Call, read: () => Promise<Reply>, heldMs: number): Promise<Reply> {
  const { request, isTrapped } = await sendIntoTrap(context, point, 'hold', read);
  if (isTrapped) {
    await context.waits.sleep('hold', Math.ceil(heldMs));
    await context.recorder.tap.release('deliver');
  }
  return request;
}

/** @param before two reads, whose differences are masked */
export function recordOf(
  raced: Fact,
  before: readonly Fact[],
  after: readonly Fact[],
  ignored?: readonly string[],
): CaseRecord<'held-read'> {
  const masks = new Masks(ignored);
  for (const same of [before, after]) masks.learn(same.map((fact) => [fact]));
  const lineOf = (facts: readonly Fact[]) => masks.linesOf(facts.slice(0, 1))[0];
  return {
    of: 'held-read',
    subject: raced.subject,
    statuses: { found: raced.status!, sound: [...before, ...after].map(({ status }) => status!) },
    found: lineOf([raced]),
    before: lineOf(before),
    after: lineOf(after),
  };
}
