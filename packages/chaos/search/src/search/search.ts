import { type ChaosVerdict, exitCodeOf, type FaultRecord, failedChecks, Interrupted } from '@qflow/core';
import { searchFile, shownPath } from '@qflow/runner/results';
import type { Io } from '@qflow/runner/terminal';
import { describeRepeats, type Finding, findingsOf, type Outcome } from './findings.ts';
import { writeKnowledge } from './knowledge-file.ts';
import type { SearchPlan } from './plan.ts';
import { describeScenario } from './scenario.ts';
import type { Session } from './session.ts';

/** By kind of fault. */
type Injections = Map<string, { injected: number; verified: number }>;

/** A kind that was never verified in so many injections does not reach this system, and only costs its timeouts. */
const DROPPED_AFTER = 3;
/** So many runs in a row that end before their faults show that the next would, too. */
const MOST_FALSE_STARTS = 5;

/** Runs the scenarios of a plan on a real system, shrinks the failures, and sums up. Resolves with the exit code. */
export async function search(plan: SearchPlan, session: Session, signal: AbortSignal, io: Io): Promise<number> {
  const { request, directory } = session;
  const say = (line: string): void => io.out(`${line}\n`);
  for (const line of plan.description) say(line);
  const injections: Injections = new Map();
  const { outcomes, isStuck } = await runAll(plan, session, injections, say);
  const findings = await findingsOf(outcomes, session, say);

  const { stopped } = session;
  const verdicts = outcomes.map(({ result }) => result.verdict);
  const counts = Object.fromEntries(verdicts.map((one) => [one, verdicts.filter((other) => other === one).length]));
  // A search tries moments that may not come, so some of its runs stay inconclusive on any system.
  const isConclusive =
    request.seeds === null && !request.strict && !isStuck && (counts.pass ?? 0) > verdicts.length / 2;
  const counted: ChaosVerdict[] = verdicts.filter((verdict) => verdict !== 'inconclusive' || !isConclusive);
  const exitCode = exitCodeOf({
    verdicts: stopped === null ? counted : [...counted, 'aborted'],
    hasResidue: session.hasLeftovers,
    interruption: signal.reason instanceof Interrupted ? signal.reason.signal : null,
    strict: request.strict,
  });

  say('');
  if (stopped !== null) say(`Stopped early: ${stopped}`);
  if (isStuck) say(`Stopped early: the last ${MOST_FALSE_STARTS} runs ended before their first fault`);
  const tallies = [...injections].map(([kind, { injected, verified }]) => `${kind} ${verified}/${injected}`);
  say(`Faults verified: ${tallies.sort().join(', ') || 'none'}`);
  for (const finding of findings) say(describeFinding(finding, outcomes.length, session));
  if (plan.corpus !== null) {
    const { runs, signals } = plan.knowledge;
    say(`Corpus: ${shownPath(plan.corpus, io.workingDirectory)} (${runs} runs, ${signals} distinct signals)`);
  }
  const document = {
    schemaVersion: 1,
    target: { name: request.target.name, version: request.target.version },
    environment: request.environment.name,
    ...(request.seeds === null ? { seed: request.seed, strategy: request.strategy } : { seeds: request.seeds }),
    verdicts: counts,
    faults: Object.fromEntries(injections),
    findings,
    runs: outcomes.map(({ scenario, result: { id, verdict, reason, durationMs } }) => {
      const faults = request.draws ? describeScenario(scenario) : undefined;
      return { id, experiment: scenario.base, seed: scenario.seed, faults, verdict, reason, durationMs };
    }),
    exitCode,
  };
  directory.write({ name: searchFile, content: `${JSON.stringify(document, undefined, 2)}\n` });
  const summary = Object.entries(counts).map(([verdict, count]) => `${count} ${verdict}`);
  say(`Results: ${session.shown(searchFile)} (${summary.join(', ') || 'no run'})`);
  return exitCode;
}

async function runAll(plan: SearchPlan, session: Session, injections: Injections, say: (line: string) => void) {
  const { searchMs, stopsAtFailure, draws, seeds } = session.request;
  const { knowledge, corpus } = plan;
  const endMs = performance.now() + (searchMs ?? Infinity);
  const outcomes: Outcome[] = [];
  let falseStarts = 0;
  // A place that refuses the file says so before the first run.
  if (corpus !== null) writeKnowledge(corpus, knowledge);
  while (outcomes.length < plan.mostRuns && session.stopped === null && falseStarts < MOST_FALSE_STARTS) {
    const dropped = [...injections].flatMap(([kind, { injected, verified }]) =>
      verified === 0 && injected >= DROPPED_AFTER ? kind : [],
    );
    const scenario = await plan.scenario(outcomes.length, dropped);
    const { result, signals } = await session.run(scenario, `search/run-${outcomes.length + 1}`);
    const { id, verdict, reason, replay, durationMs, faults } = result;
    outcomes.push({ scenario, result: { id, verdict, reason, replay, durationMs }, check: failedChecks(result)[0] });
    count(faults, injections);
    falseStarts = verdict === 'inconclusive' && faults.length === 0 ? falseStarts + 1 : 0;

    const known = knowledge.signals;
    if (seeds === null && verdict !== 'aborted') knowledge.learn(scenario.steps, result, signals);
    if (corpus !== null) writeKnowledge(corpus, knowledge);
    const note = seeds === null ? `${knowledge.signals - known} new signals` : `seed ${scenario.seed}`;
    const subject = draws ? describeScenario(scenario) : scenario.base;
    say(`run ${outcomes.length}: ${verdict} (${Math.round(durationMs / 1_000)} s, ${note}): ${subject}`);
    if (verdict !== 'pass') say(`  ${reason}`);
    if ((stopsAtFailure && verdict === 'fail') || performance.now() >= endMs) break;
  }
  return { outcomes, isStuck: falseStarts >= MOST_FALSE_STARTS };
}

function count(faults: readonly FaultRecord[], injections: Injections): void {
  for (const { asked, proof } of faults.filter(({ injectedAtMs }) => injectedAtMs !== null)) {
    const { kind } = (asked as { readonly fault: { readonly kind: string } }).fault;
    const { injected = 0, verified = 0 } = injections.get(kind) ?? {};
    injections.set(kind, { injected: injected + 1, verified: verified + Number(proof.proved) });
  }
}

function describeFinding(finding: Finding, total: number, session: Session): string {
  const { reason, runs, faults, again } = finding;
  return [
    `FAIL in ${runs.length} of ${total} runs: ${reason}`,
    ...(faults === undefined ? [] : [`  faults: ${faults}. ${describeRepeats(finding)}`]),
    `  evidence: ${session.shown(runs[0]!)}`,
    `  again: ${again}`,
  ].join('\n');
}
