import type { SourceFrame } from '@qflow/adapters';
import type { Attempt } from '../cases/case.ts';
import { nameOfCall } from '../cases/case-id.ts';
import type { TracedEvent } from '../instruments/harness/entry.ts';
import type { Execution } from '../instruments/harness/execution.ts';
import type { Reference } from '../instruments/harness/reference.ts';
import { callsOf, entryIn, firstSampleOf, replyIn, traceIn } from '../instruments/harness/reference.ts';
import { isCommit } from '../instruments/trace/caches.ts';
import { brief, type Call, isAmong, isOneOf } from '../instruments/trace/call.ts';
import type { Context } from './attempts/context.ts';
import { judged } from './attempts/judged.ts';
import { requestOf } from './attempts/request.ts';
import type { AtCall, Kind } from './kind.ts';
import { runBeforeCommit } from './races/before-commit.ts';

/** @property commits those of its request that follow the moment at which it was queued */
interface QueuedJob {
  readonly name: string;
  readonly frames: readonly SourceFrame[];
  readonly commits: readonly Call[];
}

/** @property commit the first that changes a table of the job @property late the request, and then its job */
type EarlyJob = QueuedJob & { readonly commit: Call; readonly late: Reference };

const NOT_QUEUED = 404;

/**
 * Runs a job as a quick worker would: before the request that has queued it has committed.
 *
 * A view inserts a result, and calls `announce.delay(id)` inside its transaction. An eager task shares that transaction, so the test
 * passes. The trace shows the job before the commit, and so a case holds that commit while the job runs on another connection. There it
 * finds no row. The job is sound if it ends as it does after the commit, also where it needs a lock or a retry for that.
 */
export const earlyJobs: Kind<AtCall<{ job: number }>, { earlyJobs: readonly EarlyJob[] }> = {
  name: 'early-jobs',
  noun: 'jobs that run before their commit',
  description:
    'In Python tests, runs a job that a request queues before its commit, while that commit is held. The job must end as it does afterwards.',
  suites: ['races'],
  needs: ['concurrency'],
  runsLast: true,
  async learn(context) {
    const sample = firstSampleOf(context.plain);
    const all: EarlyJob[] = [];
    for (const job of jobsBeforeCommitsIn(replyIn(context.plain).events ?? [], traceIn(sample)))
      all.push(...(await learnJob(context, job)));
    return { earlyJobs: all };
  },
  plan: ({ earlyJobs: all = [] }) =>
    all.map(({ name, commit }, job) => ({
      call: nameOfCall(commit),
      fault: `after its job ${name}`,
      point: commit,
      rank: 0,
      job,
    })),
  caseOf({ job }, context, { earlyJobs: all }) {
    const { late } = all[job]!;
    return {
      requests: [requestOf(context)],
      attempt: context.verifier.checked(() => runEarly(context, all[job]!), false),
      relearn: () => context.sampler.extend(late, 2),
      recheck: () => context.sampler.extend(late, 1),
    };
  },
};

/** @param trace that of the request with these events */
export function jobsBeforeCommitsIn(events: readonly TracedEvent[], trace: readonly Call[]): readonly QueuedJob[] {
  return events.flatMap((event) => {
    const commits = trace.filter((call) => isCommit(call) && call.startNs > event.timeNs);
    return event.kind === 'job' && commits.length > 0 ? { name: event.name, frames: event.frames, commits } : [];
  });
}

/** None where the job cannot run here, or uses nothing that those commits change. */
async function learnJob(context: Context, job: QueuedJob): Promise<readonly EarlyJob[]> {
  const { subject, sampler, plain, sandbox, log } = context;
  const entry = subject.queuedJob?.(job.name);
  if (entry === undefined) return [];
  const late = await sampler.reference({ ...plain.scenario, entries: [entryIn(plain), entry] }, [0, 1], 1);
  const { outcome, code, response } = replyIn(late, 1);
  const isRefused = sandbox?.takeRefusal?.() !== undefined;
  if (isRefused || outcome !== 'accepted') {
    const failure = code === NOT_QUEUED ? 'the adapter cannot deliver it' : `it ${response} after that commit too`;
    const why = isRefused ? 'it uses a host, a program or a file that cases may not' : failure;
    log.miss(`the job ${job.name} before the commit of ${subject.name}`, why);
    return [];
  }
  const tables = callsOf(late, 1).flatMap(({ touches }) => touches);
  const commit = job.commits.find(
    (one) => isOneOf(one, callsOf(plain)) && one.writes.some((table) => isAmong(table, tables)),
  );
  return commit === undefined ? [] : [{ ...job, commit, late }];
}

async function runEarly(context: Context, job: EarlyJob): Promise<Attempt | null> {
  const { sampler, verifier, recorder, plain } = context;
  const execution = await sampler.begin(job.late.scenario);
  const raced = await runBeforeCommit(context, execution, job.commit);
  if (raced === null || raced.early.code === NOT_QUEUED) return null;
  const { script, early } = raced;
  if (early.comesAgain) {
    const retry = await execution.complete(1);
    await recorder.rest(0);
    script.request(1, retry).calls(1).response(1, retry);
  }
  const { name } = entryIn(plain);
  return {
    event: `${name} was held before "${brief(job.commit)}" while its job ${job.name} ran`,
    steps: await script.steps,
    lanes: [`A: ${name}`, `B: ${early.entry.name}`],
    violations: await verifier.untilRight(() => look(context, execution, job)),
  };
}

async function look({ sampler }: Context, execution: Execution, { name, frames, late }: EarlyJob) {
  const found = sampler.linesOf(await execution.observe());
  const { raised } = execution.replyTo(1);
  return judged({ sampler }, { of: 'early-job', expected: sampler.effectOf(late), found, name, frames, raised });
}
