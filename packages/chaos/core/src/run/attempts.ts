import { uniqBy } from 'es-toolkit/array';
import { messageOf } from '../cluster/bounded.ts';
import type { Environment } from '../cluster/environment.ts';
import type { ResidueFinding } from '../cluster/residue.ts';
import type { Experiment } from '../experiment/experiment.ts';
import { rateOf } from '../experiment/terms.ts';
import { findingsOf } from '../result/case.ts';
import { byCause, idOfCause, joined } from '../result/causes.ts';
import type { ExperimentResult, StarvedAttempt } from '../result/result.ts';
import { Interrupted } from './interrupted.ts';
import type { ExperimentPlace, RunPlace } from './place.ts';
import { ChaosTestRunner, type RunnerOptions } from './runner.ts';
import { isOnlyStarved, type Repeat, repeatsOf, type StarvedRepeats, withoutMetrics } from './starved.ts';
import type { ExperimentOutcome } from './verdict/experiment-outcome.ts';
import { failurePointsOf } from './verdict/failure-points.ts';

/** Deployments that outlive an experiment. */
export interface Deployments {
  /** Undefined: the experiment deploys for itself. */
  lease(experiment: Experiment, room: ExperimentPlace, needsFresh: boolean): Promise<Lease | undefined>;
}

/** One experiment's use of such a deployment. */
export interface Lease {
  readonly environment: Environment;
  readonly room: ExperimentPlace;
  /** The experiments that the deployment has served. Empty after the trial alone, and null for a new one. */
  readonly after: readonly string[] | null;
  /** Keeps or ends the deployment, and brings its logs into the room. Resolves with the leftovers. */
  end(result: Pick<ExperimentResult, 'verdict' | 'accepted' | 'residue'>): Promise<readonly ResidueFinding[]>;
}

interface Attempt {
  readonly outcome: ExperimentOutcome;
  readonly artefacts: Readonly<Record<string, string>>;
  readonly after: Lease['after'];
}

type Options = RunnerOptions & {
  readonly place: RunPlace;
  readonly deployments?: Deployments | undefined;
  readonly whenStarved?: StarvedRepeats | undefined;
};

/** Runs an experiment, and repeats it where a starved host or a used deployment may be the reason why it did not pass. */
export async function runWithRepeat(experiment: Experiment, options: Options): Promise<Attempt> {
  const first = await attempt(experiment, options);
  const repeats = isOnlyStarved(first.outcome.detail) ? await repeatsOf(experiment, options) : [];
  return repeats.length > 0
    ? repeatWhileStarved(experiment, options, first, repeats)
    : repeatIfReused(experiment, options, first);
}

async function repeatWhileStarved(
  experiment: Experiment,
  options: Options,
  first: Attempt,
  repeats: readonly Repeat[],
): Promise<Attempt> {
  const conditionsOf = ({ environment, target }: Options) => ({
    environment: environment.name,
    ratePerSecond: rateOf(experiment.workload, target),
  });
  const attempts: StarvedAttempt[] = [{ ...conditionsOf(options), ...verdictOf(first) }];
  const earlierFiles: Record<string, string> = {};
  let last = first;
  for (const { name, changes } of repeats) {
    if (!isOnlyStarved(last.outcome.detail) || options.signal?.aborted) break;
    for (const [file, path] of Object.entries(last.artefacts)) earlierFiles[`attempt${attempts.length}.${file}`] = path;
    const changed = { ...options, ...changes };
    const next = conditionsOf(changed);
    options.onProgress?.({ kind: 'repeat', id: experiment.name, ...verdictOf(last), next });
    last = await attempt(experiment, changed, name);
    if (name === 'simulation') last = { ...last, outcome: withoutMetrics(last.outcome) };
    attempts.push({ ...next, ...verdictOf(last) });
  }
  if (last === first) return first;
  // The later experiments and the run's record of its host go by the real machine.
  const { host, overload = null } = first.outcome;
  const artefacts = { ...last.artefacts, ...earlierFiles };
  return withDetail({ ...last, artefacts, outcome: { ...last.outcome, host, overload } }, { attempts });
}

const verdictOf = ({ outcome: { detail } }: Attempt) => ({ verdict: detail.verdict, reason: detail.reason });

async function repeatIfReused(experiment: Experiment, options: Options, first: Attempt): Promise<Attempt> {
  if (first.after === null || experiment.cases?.rewinds) return first;
  const after = [...first.after];
  if (!deservesRepeat(first) || options.signal?.aborted)
    return after.length === 0 ? first : withDetail(first, { reuse: { after } });

  const { id, verdict, reason } = first.outcome.detail;
  options.onProgress?.({ kind: 'repeat', id, verdict, reason });
  const narrowed = withFailingCase(experiment, first);
  const second = await attempt(narrowed ?? experiment, options, 'fresh');
  const fresh = second.outcome.detail;
  const reuse = { after, reused: { verdict, reason }, fresh: { verdict: fresh.verdict, reason: fresh.reason } };
  if (verdict !== 'fail') return withDetail(second, { reuse });
  const { residue } = fresh;
  if (fresh.verdict === 'aborted' || fresh.withoutFindings?.verdict === 'aborted') {
    // The findings stand. So does a stop for safety, since the circuit breaker and the exit code go by it.
    const isStopped = fresh.verdict === 'aborted' && !(options.signal?.reason instanceof Interrupted);
    const stop = isStopped && { ...reuse.fresh, withoutFindings: reuse.fresh };
    return withDetail(withFindingsOf(second, first), { reuse, residue, ...stop });
  }
  if (fresh.verdict === 'fail' && narrowed !== undefined)
    return withDetail(withFindingsOf(second, first), { reuse, residue });
  if (fresh.verdict === 'fail') return withDetail(withFindingsOf(first, second), { reuse });
  const remark = `only on a deployment reused after ${after.join(', ')}; on a fresh one: ${fresh.verdict}`;
  return withDetail(first, { reuse, reason: `${reason} (${remark})`, residue });
}

/** The experiment with only the first case that has failed it. Undefined where its other cases lack a verdict. */
function withFailingCase(experiment: Experiment, { outcome: { detail } }: Attempt): Experiment | undefined {
  const { cases } = experiment;
  const only = detail.checks.flatMap((check) => (check.verdict === 'fail' ? findingsOf(check) : []))[0]?.cases[0];
  if (cases === undefined || only === undefined || detail.withoutFindings?.verdict !== 'pass') return undefined;
  return { ...experiment, cases: { ...cases, selection: { only } } };
}

/** Adds the findings of cases that only the other attempt has. The evidence of timed faults needs its own history. */
function withFindingsOf(other: Attempt, kept: Attempt): Attempt {
  const { detail } = kept.outcome;
  if (detail.cases === undefined) return kept;
  const causes = [...detail.checks, ...other.outcome.detail.checks]
    .filter(({ verdict }) => verdict === 'fail')
    .flatMap(byCause);
  const distinct = uniqBy(causes, (cause) => idOfCause(detail.id, cause));
  const named = new Map([...detail.checks, ...distinct].map((check) => [check.name, check]));
  const checks = [...named].map(([name, check]) => joined(distinct.filter((one) => one.name === name))[0] ?? check);
  const whole = { ...detail, checks };
  return { ...kept, outcome: { ...kept.outcome, detail: whole, failurePoints: failurePointsOf(whole) } };
}

/** The trial injects no fault, so its requests can explain only an experiment that did not get to its own. */
function deservesRepeat({ outcome: { detail, overload }, after }: Attempt): boolean {
  const { verdict, residue, faults, cases = [] } = detail;
  if (residue.length > 0) return false;
  if (after?.length === 0) return verdict === 'inconclusive' && faults.length + cases.length === 0 && !overload;
  return verdict === 'fail' || verdict === 'inconclusive';
}

/** @param repeat the folder of a repeat, within that of the first attempt */
async function attempt(experiment: Experiment, options: Options, repeat?: 'fresh' | Repeat['name']): Promise<Attempt> {
  const isRepeat = repeat !== undefined;
  const room = await options.place.open(isRepeat ? `${experiment.name}/${repeat}` : experiment.name);
  const lease = await options.deployments?.lease(experiment, room, isRepeat);
  const runner = new ChaosTestRunner({
    ...options,
    environment: lease?.environment ?? options.environment,
    another: { environment: options.environment, open: (name) => options.place.open(`${experiment.name}/${name}`) },
  });
  const outcome = await runner.run(experiment, lease?.room ?? room).catch(async (thrown) => {
    await lease?.end({ verdict: 'inconclusive', residue: [] });
    await room.close().catch(() => undefined);
    throw thrown;
  });
  const left = (await lease?.end(outcome.detail)) ?? [];
  const ended = withDetail(
    { outcome, artefacts: {}, after: lease?.after ?? null },
    {
      residue: [...outcome.detail.residue, ...left],
      settings: { ...outcome.detail.settings, ...loweredLoadOf(experiment, options) },
    },
  );
  try {
    return { ...ended, artefacts: await room.close() };
  } catch (thrown) {
    // A verdict without its record cannot be looked into: a pass stays open.
    const reason = `the history could not be written: ${messageOf(thrown)}`;
    return outcome.detail.verdict === 'pass' ? withDetail(ended, { verdict: 'inconclusive', reason }) : ended;
  }
}

function loweredLoadOf({ workload }: Experiment, { target }: Options): { readonly loadShare?: number } {
  const isLowered = rateOf(workload, target) < rateOf(workload, { ...target, loadShare: 1 });
  return isLowered ? { loadShare: target.loadShare! } : {};
}

const withDetail = (one: Attempt, detail: Partial<ExperimentOutcome['detail']>): Attempt => ({
  ...one,
  outcome: { ...one.outcome, detail: { ...one.outcome.detail, ...detail } },
});
