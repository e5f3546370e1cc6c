import { type CaseResult, caseEvents, wasInjected } from '@qflow/core';
import type { Attempt, Case } from '../cases/case.ts';
import { UNANSWERED_EVENT } from '../cases/checks.ts';
import { Findings, sightingOf } from '../cases/findings/findings.ts';
import { fails, pairingOf } from '../cases/findings/sighting.ts';
import { NEW_CASES } from '../cases/rules.ts';
import { type Subject, titleOf } from '../cases/subject.ts';
import { groupsOf } from '../effects/facts.ts';
import { NO_TIME } from '../harness/case-log.ts';
import type { Instruments } from '../harness/instruments.ts';
import { Unanswered } from '../harness/outside-calls.ts';
import type { Sampling } from '../harness/sampler.ts';
import type { Candidate } from '../kinds/kind.ts';
import { WAITS } from '../trace/waits.ts';
import { confirmed, reached } from './confirm.ts';
import type { Coverage } from './coverage.ts';
import { obstacleOf } from './untested.ts';

const QUICK_CASES = 12;
/** So many run whatever the time is, since a pass without cases would say nothing. */
const LEAST_CASES = 3;

export type Selected = Candidate & {
  readonly result: CaseResult;
  readonly isNew?: boolean;
  readonly subject?: Subject;
};

/** Runs the cases of one experiment, and records each outcome and finding. */
export class CaseRunner {
  readonly #instruments: Instruments;
  readonly #coverage: Coverage | undefined;
  #findings: Findings | undefined;
  #hasRun = false;

  constructor(instruments: Instruments, coverage?: Coverage) {
    this.#instruments = instruments;
    this.#coverage = coverage;
  }

  /** Whether the case of `--case` has run. */
  get hasRunOnlyCase(): boolean {
    return this.#hasRun && typeof this.#instruments.run.selection === 'object';
  }

  /** @throws Error where `--case` names none */
  verifySelection(): void {
    const { selection } = this.#instruments.run;
    if (typeof selection === 'object' && !this.#hasRun)
      throw new Error(
        `there is no case "${selection.only}"; if the calls have changed, run the experiment without --case`,
      );
  }

  /** The most telling first. A source with a verdict for each entry tells the progress and the rest itself. */
  async run(context: Sampling, selected: readonly Selected[]): Promise<void> {
    const { run, log, outside } = context;
    await outside.warn();
    // Made only now, so that it knows the stacks which the runs without a fault have logged.
    this.#findings ??= new Findings(context);
    for (const { result, isNew } of selected) if (!isNew) log.record(caseEvents.case, result);
    const isQuick = run.selection === 'quick';
    const ranked = selected
      .map((one) => ({ ...one, ...one.open(), point: one.spec.point }))
      .sort((one, other) => one.spec.rank - other.spec.rank);
    const most = isQuick ? Math.min(QUICK_CASES, ranked.length) : ranked.length;
    for (const [place, one] of ranked.entries()) {
      if (place === most || (place >= LEAST_CASES && log.spentShare > 1)) {
        const why = place === most ? `--quick runs the ${QUICK_CASES} most telling` : NO_TIME;
        if (!this.#coverage) log.leaveOut(restOf(ranked, place), why);
        break;
      }
      if (!this.#coverage) run.onCase(one.result.name, place + 1, most);
      const isRed = await this.#runOne(
        context,
        { ...one, attempt: () => outside.during(one.attempt) },
        this.#findings,
      ).catch((thrown) => (thrown instanceof Unanswered ? this.#leaveOpen(one, thrown) : Promise.reject(thrown)));
      if (isQuick && isRed) break;
    }
    await this.#findings.locate();
  }

  /** Resolves with whether it fails the run. */
  async #runOne(context: Sampling, one: Selected & Case, findings: Findings): Promise<boolean> {
    const first = await reached(context, one);
    const sightingsIn = (attempt: Attempt) => attempt.alarms.map((alarm) => sightingOf(one, attempt, alarm));
    const isKnown = first === null || sightingsIn(first).every((sighting) => findings.has(sighting));
    const counted = isKnown ? first : await confirmed(context, one, first);
    if (first === null || counted === null) {
      this.#end(one, { ...one.result, outcome: 'not-reached' });
      return false;
    }
    const sightings = sightingsIn(counted);
    const areNew = sightings.map((sighting) => findings.add(sighting, counted, one.result.id, one.result.endpoint));
    const outcome = sightings.some(fails) ? 'failed' : sightings.length > 0 ? 'warned' : 'held';
    const durationMs = Math.round(first.durationMs);
    this.#end(one, { ...one.result, outcome: counted.isSkipped ? 'skipped' : outcome, durationMs });
    if (!isKnown) await context.waits.sleep('log', WAITS.log.ms);
    return areNew.includes(true);
  }

  /** The other cases go on, since a failure among them still counts. */
  async #leaveOpen(one: Selected & Case, unanswered: Unanswered): Promise<false> {
    const { log, recorder, deferral, processes } = this.#instruments;
    await Promise.all([recorder.tap.release('deliver'), recorder.tap.disconnect([])]);
    await deferral.finish();
    await processes.newExits();
    if (one.isNew) log.leaveOut(`the case "${one.result.name}"`, unanswered.message, { check: NEW_CASES });
    else if (this.#coverage) this.#coverage.end(titleOf(one.subject!), obstacleOf(unanswered));
    else log.record(UNANSWERED_EVENT, { name: one.result.name, why: unanswered.message });
    this.#end(one, { ...one.result, outcome: 'not-reached' });
    return false;
  }

  #end({ isNew, subject, requests = [] }: Selected & Case, result: CaseResult): void {
    const { log } = this.#instruments;
    this.#hasRun = true;
    // As a case without an answer it would leave its endpoint untested.
    if (isNew && !wasInjected(result)) {
      log.leaveOut(`the case "${result.name}"`, 'its fault met no call', { check: NEW_CASES });
      return;
    }
    log.record(caseEvents.case, result);
    const actors = requests.map(({ name, path }) => path?.title ?? name);
    this.#coverage?.count(titleOf(subject!), result, actors, pairingOf({ subject, requests }));
  }
}

function restOf(ranked: readonly Selected[], from: number): string {
  const faults = ranked.slice(from).map(({ spec }) => spec.fault);
  const counts = groupsOf(faults, String).map((same) => `${same[0]}: ${same.length}`);
  return `${faults.length} of ${ranked.length} cases (${counts.join(', ')})`;
}
