import { type CaseResult, type CaseSelection, caseEvents } from '@qflow/core';
import { groupsOf } from '../effects/facts.ts';
import { type Harness, NO_TIME } from '../harness/harness.ts';
import type { Alarm } from './alarm.ts';
import type { Attempt, Case } from './case.ts';
import { identitiesOf } from './case-id.ts';
import { Findings, sightingOf } from './findings/findings.ts';
import { idOf } from './findings/identity.ts';
import { LOG_LAG_MS } from './findings/locator.ts';
import { onlyWarns } from './rules.ts';

const QUICK_CASES = 12;
/** So many run whatever the time is, since a pass without cases would say nothing. */
const LEAST_CASES = 3;
/** The pauses after which a case tries again to meet its call, while a client reconnects or a circuit breaker closes. */
const PAUSES_MS = [200, 1_200, 4_000];

type Context = Pick<Harness, 'run' | 'application' | 'masks' | 'record' | 'leaveOut' | 'spentShare'>;
type Planned = Case & { readonly result: CaseResult };
type Timed = Attempt & { readonly time: number; readonly durationMs: number };

/** The cases of one endpoint, in an experiment with many. */
interface Part {
  readonly endpoint: string;
  readonly findings: Findings;
  onResult(result: CaseResult, one: Case): void;
}

export class NoSuchCase extends Error {}

/** Runs the selected cases, the most telling first, and records each outcome and finding. */
export async function runCases(context: Context, all: readonly Case[], part?: Part): Promise<void> {
  const { run } = context;
  const planned = selected(named(all, part?.endpoint), run.selection);
  if (typeof run.selection === 'object' && planned.length === 0 && part === undefined)
    throw new NoSuchCase(
      `there is no case "${run.selection.only}"; if the calls have changed, run the experiment without --case`,
    );
  for (const { result } of planned) context.record(caseEvents.case, result);
  const isQuick = run.selection === 'quick';
  const ranked = planned.toSorted((one, other) => one.rank - other.rank);
  const most = isQuick ? Math.min(QUICK_CASES, ranked.length) : ranked.length;
  const findings = part?.findings ?? new Findings(context);
  for (const [place, one] of ranked.entries()) {
    if (place === most || (place >= LEAST_CASES && context.spentShare > 1)) {
      const why = place === most ? `--quick runs the ${QUICK_CASES} most telling` : NO_TIME;
      if (part === undefined) context.leaveOut(restOf(ranked, place), why);
      break;
    }
    if (part === undefined) run.onCase(one.result.name, place + 1, most);
    const failures = await runCase(context, one, findings, (result) => {
      context.record(caseEvents.case, result);
      part?.onResult(result, one);
    });
    if (isQuick && failures.some((id) => !run.accepts?.(id))) break;
  }
  await findings.locate();
}

function restOf(ranked: readonly Case[], from: number): string {
  const kinds = groupsOf(ranked.slice(from), ({ fault }) => fault).map((same) => `${same[0]!.fault}: ${same.length}`);
  return `${ranked.length - from} of ${ranked.length} cases (${kinds.join(', ')})`;
}

/** Records cases that run later, if at all. Until then none of their findings counts as fixed. */
export function skipCases(context: Context, all: readonly Case[], endpoint: string): void {
  for (const { result } of selected(named(all, endpoint), context.run.selection))
    context.record(caseEvents.case, result);
}

function named(cases: readonly Case[], endpoint?: string): readonly Planned[] {
  const identities = identitiesOf(cases, endpoint);
  return cases.map((one, place) => {
    const { point } = one;
    const link = point && { link: { from: point.caller, to: point.dependency } };
    return { ...one, result: { ...identities[place]!, outcome: 'skipped', ...link } };
  });
}

function selected(all: readonly Planned[], selection: CaseSelection | undefined): readonly Planned[] {
  if (selection === 'none') return [];
  if (typeof selection !== 'object')
    return all.filter(({ isEquivalent }) => selection === 'all' || isEquivalent !== true);
  return all.filter(({ result }) => [result.id, result.name].includes(selection.only));
}

/** Resolves with the ids of the findings that fail it. */
async function runCase(
  context: Context,
  one: Planned,
  findings: Findings,
  end: (result: CaseResult) => void,
): Promise<readonly string[]> {
  const first = await reached(context, one);
  const isKnown = first === null || first.alarms.every((alarm) => findings.has(idOf(sightingOf(one, first, alarm))));
  const counted = isKnown ? first : await confirmed(context, one, first);
  if (first === null || counted === null) {
    end({ ...one.result, outcome: 'not-reached' });
    return [];
  }
  const sightings = counted.alarms.map((alarm) => sightingOf(one, counted, alarm));
  for (const sighting of sightings) findings.add(sighting, counted, one.result.id, one.result.endpoint);
  const failures = sightings.filter(({ alarm }) => !onlyWarns(alarm.rule));
  const outcome = failures.length > 0 ? 'failed' : sightings.length > 0 ? 'warned' : 'held';
  end({ ...one.result, outcome: counted.isSkipped ? 'skipped' : outcome, durationMs: Math.round(first.durationMs) });
  if (!isKnown) await context.run.cluster.clock.sleep(LOG_LAG_MS, context.run.signal);
  return failures.map(idOf);
}

async function reached({ run: { cluster, signal } }: Context, one: Case): Promise<Timed | null> {
  for (const pauseMs of [0, ...PAUSES_MS]) {
    await cluster.clock.sleep(pauseMs, signal);
    const time = cluster.clock.nowNs();
    const attempt = await one.attempt();
    if (attempt !== null) return { time, durationMs: (cluster.clock.nowNs() - time) / 1e6, ...attempt };
  }
  return null;
}

/** A failure stands only if the runs without a fault are still as they were. */
async function confirmed(context: Context, one: Case, first: Timed): Promise<Timed | null> {
  const counted = await repeated(context, one, first);
  if (!counted?.alarms.some(({ rule, mismatch }) => mismatch !== undefined && !onlyWarns(rule))) return counted;
  const { version } = context.masks;
  await one.recheck?.();
  if (context.masks.version === version) return counted;
  const again = await reached(context, one);
  return again === null || again.alarms.length === 0 ? again : repeated(context, one, again);
}

/** A new cause counts if two of up to three attempts have it. A failure that neither repeats nor is explained by new masks is a warning. */
async function repeated(context: Context, one: Case, first: Timed): Promise<Timed | null> {
  const { masks, run } = context;
  const { version } = masks;
  if (first.alarms.some(({ rule, mismatch }) => mismatch !== undefined || !onlyWarns(rule))) await one.relearn();
  await run.cluster.clock.sleep(LOG_LAG_MS, run.signal);
  const isExplained = ({ mismatch }: Alarm): boolean => mismatch !== undefined && masks.version > version;
  const isFailure = ({ rule }: Alarm): boolean => !onlyWarns(rule);
  const idsIn = (attempt: Timed) => attempt.alarms.map((alarm) => idOf(sightingOf(one, attempt, alarm)));
  const attempts = [first];
  let confirmed: Timed | null = null;
  for (let count = 0; count < 2; count++) {
    const next = await reached(context, one);
    if (next === null) return confirmed;
    const earlier = attempts.flatMap(({ alarms }) => alarms);
    const alarms = next.alarms.filter(({ rule }) => earlier.some((alarm) => alarm.rule === rule));
    const isRepeated = alarms.some(isFailure) || (alarms.length > 0 && ![...earlier, ...next.alarms].some(isFailure));
    // A chance difference would give the finding another id, so a third attempt decides where two differ.
    const isSteady = idsIn({ ...next, alarms }).every((id) => idsIn(first).includes(id));
    if (isRepeated) confirmed = { ...next, alarms };
    if (isRepeated && isSteady) return confirmed;
    attempts.push(next);
  }
  if (confirmed !== null) return confirmed;
  const failureIn = (attempt: Timed) =>
    attempt.alarms.find((alarm) => isFailure(alarm) && !(attempt === first && isExplained(alarm)));
  const failed = attempts.find(failureIn);
  if (failed === undefined) return { ...first, alarms: [] };
  const alarm = failureIn(failed)!;
  return {
    ...failed,
    alarms: [{ rule: 'unrepeated', subject: alarm.subject, failure: alarm, attempts: attempts.length }],
  };
}
