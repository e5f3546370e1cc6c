import type { Attempt, Quota } from '../cases/case.ts';
import { nameOfCall } from '../cases/case-id.ts';
import type { CachedRead } from '../cases/subject.ts';
import { type Fact, factOfRead } from '../instruments/effects/facts.ts';
import type { Scenario } from '../instruments/harness/entry.ts';
import type { Execution } from '../instruments/harness/execution.ts';
import { callsOf, entryIn } from '../instruments/harness/reference.ts';
import { isCommit, keysChangedBy } from '../instruments/trace/caches.ts';
import { brief, type Call } from '../instruments/trace/call.ts';
import { judge } from '../judge/judge.ts';
import type { Context } from './attempts/context.ts';
import { caseRequest, requestOf } from './attempts/request.ts';
import type { AtCall, Kind } from './kind.ts';
import { runBeforeCommit } from './races/before-commit.ts';

const quota: Quota = { of: 'cached reads', most: 3 };

/** The responses to the read without a race: before the write, after it, and after a write that no read has preceded. */
type Sound<Response> = Readonly<Record<'before' | 'after' | 'afterWriteAlone', Response>>;

/**
 * Sends a cached read just before a write commits, and again afterwards.
 *
 * A request inserts a seat, deletes the key `clubs:7`, and commits. A read between the last two steps misses the cache, queries the old
 * list, and stores it under that key. Nothing deletes it again, so the read after the commit still shows the old list.
 */
export const cachedReads: Kind<AtCall<{ read: number }>, { cachedReads: readonly CachedRead[] }> = {
  name: 'cached-reads',
  noun: 'cached reads before a commit',
  description:
    'Sends a recorded read that Redis caches while the commit of a write is held, and again afterwards. It must then show that write.',
  suites: ['races'],
  needs: ['concurrency'],
  runsLast: true,
  learn: async ({ subject }) => ({ cachedReads: subject.cachedReads?.() ?? [] }),
  plan: ({ calls, cachedReads: all = [] }) =>
    all.flatMap(({ entry, keys }, read) =>
      commitsAround(calls, keys).map((point, rank) => ({
        call: nameOfCall(point),
        fault: `after a read of ${entry.name}`,
        point,
        read,
        rank,
        quota,
      })),
    ),
  caseOf({ point, read }, context, { cachedReads: all }) {
    const { entry, keys } = all[read]!;
    const scenario = { ...context.plain.scenario, entries: [entryIn(context.plain), entry] as const };
    const calls = callsOf(context.plain);
    const eviction = evictionsIn(calls.slice(0, calls.indexOf(point)), keys).at(-1);
    const samples: Sound<Fact>[] = [];
    async function relearn(): Promise<void> {
      samples.push(await sampleOf(context, scenario));
      for (const moment of ['before', 'after', 'afterWriteAlone'] as const)
        context.sampler.masks.learn(samples.map((sample) => [sample[moment]]));
    }
    async function attempt(): Promise<Attempt | null> {
      if (samples.length === 0) await relearn();
      return readBeforeCommit(context, scenario, { commit: point, eviction, sound: samples.at(-1)! });
    }
    return {
      requests: [requestOf(context), caseRequest(context, scenario, [], 1)],
      attempt: context.verifier.checked(attempt, false),
      relearn,
      recheck: relearn,
    };
  },
};

const evictionsIn = (calls: readonly Call[], keys: readonly string[]): readonly Call[] =>
  calls.filter((call) => keysChangedBy(call).some((key) => keys.includes(key)));

/** The commits after the first change to one of these keys. Where the cache changes only after all commits, the last of them. */
export function commitsAround(calls: readonly Call[], keys: readonly string[]): readonly Call[] {
  const [first] = evictionsIn(calls, keys);
  if (first === undefined) return [];
  const later = calls.slice(calls.indexOf(first)).filter(isCommit);
  return later.length > 0 ? later : calls.filter(isCommit).slice(-1);
}

async function readIn(execution: Execution): Promise<Fact> {
  const reply = await execution.send(1);
  return factOfRead(reply.entry.name, reply, execution.words);
}

async function sampleOf({ sampler }: Context, scenario: Scenario): Promise<Sound<Fact>> {
  const readFirst = await sampler.begin(scenario);
  const before = await readIn(readFirst);
  await readFirst.complete(0, true);
  const after = await readIn(readFirst);
  const writeFirst = await sampler.begin(scenario);
  await writeFirst.complete(0, true);
  return { before, after, afterWriteAlone: await readIn(writeFirst) };
}

interface Planned {
  readonly commit: Call;
  readonly eviction: Call | undefined;
  readonly sound: Sound<Fact>;
}

async function readBeforeCommit(context: Context, scenario: Scenario, planned: Planned): Promise<Attempt | null> {
  const { sampler, verifier, recorder } = context;
  const { commit, eviction, sound } = planned;
  const [writer, reader] = scenario.entries.map(({ name }) => name);
  const execution = await sampler.begin(scenario);
  const raced = await runBeforeCommit(context, execution, commit);
  if (raced === null) return null;
  const later = await execution.send(1);
  await recorder.rest(0);
  const steps = await raced.script.request(1, later).calls(1).response(1, later).steps;
  const lineOf = (fact: Fact) => sampler.linesOf([fact])[0];
  const looks = [factOfRead(later.entry.name, later, execution.words)];
  const violations = await verifier.untilRight(async () => {
    const found = looks.pop() ?? (await readIn(execution));
    if (execution.replyTo(0).outcome !== 'accepted') return [];
    return judge({
      of: 'cached-read',
      found: lineOf(found),
      before: lineOf(sound.before),
      after: lineOf(sound.after),
      afterWriteAlone: lineOf(sound.afterWriteAlone),
      eviction,
    });
  });
  return {
    event: `${writer} was held before "${brief(commit)}" while ${reader} ran`,
    violations,
    lanes: [`A: ${writer}`, `B: ${reader}`],
    steps,
  };
}
