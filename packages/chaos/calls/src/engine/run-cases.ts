import { channel } from 'node:diagnostics_channel';
import { type CaseResult, caseEvents, groupsOf, wasInjected } from '@qflow/core';
import type { Attempt, Case } from '../cases/case.ts';
import { type Subject, titleOf } from '../cases/subject.ts';
import { UNANSWERED_EVENT } from '../findings/checks.ts';
import { Findings } from '../findings/findings.ts';
import { type Occurrence, occurrenceOf, pairingOf } from '../findings/occurrence.ts';
import { type Failed, Fixer } from '../fixes/fixer.ts';
import { withStaleRead } from '../fixes/stale-read.ts';
import { canRerun } from '../fixes/trial.ts';
import { NO_TIME } from '../instruments/harness/case-log.ts';
import { type Instruments, logDelayMsOf } from '../instruments/harness/instruments.ts';
import { Unanswered } from '../instruments/harness/outside-calls.ts';
import type { Sampling } from '../instruments/harness/sampler.ts';
import { isFailure } from '../judge/levels.ts';
import type { Context } from '../kinds/attempts/context.ts';
import type { Candidate } from '../kinds/kind.ts';
import { untestedReasonOf } from '../plan/model/untested.ts';
import { confirmed, firstAttempt } from './confirm.ts';
import type { Coverage } from './coverage.ts';
import type { Deadline } from './deadline.ts';
import { Ledger } from './ledger.ts';
import type { Source } from './source.ts';

/** They tell `tests/corpus/collect.mjs` to which case a record belongs. */
const caseBegins = channel('qflow-chaos:case-begins');
const caseEnds = channel('qflow-chaos:case-ends');

const QUICK_CASES = 12;
/** So many run whatever the time is, since a pass without cases would say nothing. */
const LEAST_CASES = 3;

type Given = Sampling & Partial<Pick<Context, 'verifier'>>;

export type Selected = Candidate & {
  readonly result: CaseResult;
  /** An obstacle leaves its entry partial, and not untested. */
  readonly isOptional?: boolean;
  readonly subject?: Subject;
};

/** Runs the cases of one experiment, and records each outcome and finding. */
export class CaseRunner {
  readonly ledger: Ledger;
  readonly #instruments: Instruments;
  readonly #coverage: Coverage | undefined;
  readonly #source: Partial<Pick<Source, 'deadline' | 'budget'>>;
  #findings: Findings | undefined;

  constructor(
    instruments: Instruments,
    source: Partial<Pick<Source, 'coverage' | 'deadline' | 'ledger' | 'budget'>> = {},
  ) {
    this.ledger = source.ledger ?? new Ledger();
    this.#instruments = instruments;
    this.#coverage = source.coverage;
    this.#source = source;
  }

  /** Whether the case of `--case` has run. */
  get hasRunOnlyCase(): boolean {
    return this.ledger.hasRunCase && typeof this.#instruments.run.selection === 'object';
  }

  readonly measured: Deadline['measure'] = (step, work) => this.#source.deadline?.measure(step, work) ?? work();

  /**
   * The most telling first. A source with a verdict for each entry tells the progress and the rest itself.
   * Resolves with false where the deadline has come first.
   */
  async run(context: Given, selected: readonly Selected[]): Promise<boolean> {
    const { run, log, outside } = context;
    await outside.warn();
    // Made only now, so that it knows the stacks which the runs without a fault have logged.
    this.#findings ??= new Findings(context, this.ledger);
    const findings = this.#findings;
    for (const { result, isOptional } of selected) if (!isOptional) log.record(caseEvents.case, result);
    const isQuick = run.selection === 'quick';
    const ranked = selected
      .map((one) => ({ ...one, ...one.open(), point: one.spec.point }))
      .sort((one, other) => one.spec.rank - other.spec.rank);
    const most = isQuick ? Math.min(QUICK_CASES, ranked.length) : ranked.length;
    const missFrom = (place: number, why: string): void =>
      log.miss(`${restOf(ranked, place)}${this.#coverage ? ` of ${titleOf(ranked[place]!.subject!)}` : ''}`, why);
    let isInTime = true;
    const failed: Failed[] = [];
    // A baseline file is about to accept all findings.
    const triesFixes = !run.baseline?.isUpdated;
    for (const [place, one] of ranked.entries()) {
      if (this.#source.deadline?.cuts(place >= LEAST_CASES, triesFixes && failed.length > 0)) {
        missFrom(place, NO_TIME);
        isInTime = false;
        break;
      }
      if (place === most || (place >= LEAST_CASES && log.spentShare > 1)) {
        missFrom(place, place === most ? `--quick runs the ${QUICK_CASES} most telling` : NO_TIME);
        break;
      }
      if (this.#isEquivalent(one)) {
        log.record(caseEvents.equivalent, { id: one.result.id });
        continue;
      }
      if (!this.#coverage) run.onCase(one.result.name, place + 1, most);
      const attempt = async () => findings.screen(one, await outside.during(one.attempt));
      const runOne = () => caseBegins.runStores(one, () => this.#runOne(context, { ...one, attempt }, findings));
      const failures = await this.measured('case', runOne).catch((thrown) =>
        thrown instanceof Unanswered ? this.#leaveOpen(context, one, thrown) : Promise.reject(thrown),
      );
      const isRed = failures.length > 0;
      failed.push(...failures.map((occurrence) => ({ occurrence, rerun: one.rerun?.() })));
      if (isRed && one.subject?.scenario.origin.isRewound) await this.measured('lines', () => findings.locate());
      if (!isQuick || !isRed) continue;
      if (this.#coverage && place + 1 < ranked.length) missFrom(place + 1, '--quick ends at the first failure');
      break;
    }
    await this.measured('lines', () => findings.locate());
    const hasTime = this.#source.deadline?.beginFixes() ?? (() => true);
    if (triesFixes) await new Fixer(context, findings, this.ledger, hasTime).tryAll(failed);
    return isInTime;
  }

  get #isOver(): boolean {
    return this.#source.deadline?.cuts(true) === true;
  }

  /** Written operations have few cases, and get all that their plan has. */
  #isEquivalent(one: Selected & Case): boolean {
    const { selection } = this.#instruments.run;
    const isAsked = selection === 'all' || typeof selection === 'object' || one.spec.isAlways;
    return !isAsked && this.#source.budget?.isBrief === true && one.isEquivalent?.() === true;
  }

  /** Resolves with the occurrences that fail the run. */
  async #runOne(context: Given, one: Selected & Case, findings: Findings): Promise<readonly Occurrence[]> {
    const occurrencesIn = (attempt: Attempt) =>
      attempt.violations.map((violation) => occurrenceOf(one, attempt, violation));
    const first = await firstAttempt(context, one, (attempt) =>
      occurrencesIn(attempt).every((own) => findings.isInBaseline(own)),
    );
    const unseen = first === null ? [] : occurrencesIn(first).filter((own) => !findings.has(own));
    const isNew =
      first !== null && !unseen.every((own) => findings.isInBaseline(own) || findings.hasConfirmedCause(own));
    const counted = isNew ? await confirmed(context, one, first) : first;
    if (first === null || counted === null) {
      this.#end(context, one, { ...one.result, outcome: 'not-reached' });
      return [];
    }
    if (counted.isLeftOut) {
      this.ledger.hasRunCase = true;
      context.log.record(caseEvents.equivalent, { id: one.result.id });
      return [];
    }
    const occurrences = occurrencesIn(counted);
    const rerun = one.rerun?.();
    for (const [place, own] of occurrences.entries()) {
      const isWorth = isFailure(own.violation) && !findings.has(own) && !findings.isInBaseline(own) && !this.#isOver;
      if (isWorth && canRerun(own, rerun))
        // An abort must not lose a finding that has been confirmed.
        occurrences[place] = await withStaleRead(own, rerun).catch((thrown) =>
          context.run.signal.aborted ? own : Promise.reject(thrown),
        );
    }
    const failures = occurrences.filter((occurrence) =>
      findings.add(occurrence, counted, one.result.id, one.result.endpoint),
    );
    const outcome = counted.violations.some(isFailure) ? 'failed' : occurrences.length > 0 ? 'warned' : 'held';
    const durationMs = Math.round(first.durationMs);
    this.#end(context, one, { ...one.result, outcome: counted.isSkipped ? 'skipped' : outcome, durationMs });
    if (unseen.length > 0) await context.waits.sleep('log', logDelayMsOf(context));
    return failures;
  }

  /** The other cases go on, since a failure among them still counts. */
  async #leaveOpen(context: Given, one: Selected & Case, unanswered: Unanswered): Promise<[]> {
    const { log, recorder, deferral, processes } = context;
    await Promise.all([recorder.tap.release('deliver'), recorder.tap.disconnect([])]);
    await deferral.finish();
    await processes.newExits();
    if (one.isOptional) log.miss(`the case "${one.result.name}"`, unanswered.message);
    else if (this.#coverage) this.#coverage.end(titleOf(one.subject!), untestedReasonOf(unanswered));
    else log.record(UNANSWERED_EVENT, { name: one.result.name, why: unanswered.message });
    this.#end(context, one, { ...one.result, outcome: 'not-reached' });
    return [];
  }

  #end({ log }: Given, { isOptional, subject, requests = [] }: Selected & Case, result: CaseResult): void {
    this.ledger.hasRunCase = true;
    caseEnds.publish(result);
    // As a case without an answer it would leave its endpoint untested.
    if (isOptional && !wasInjected(result)) {
      // The kind of a skipped case has given its own reason.
      if (result.outcome === 'not-reached') log.miss(`the case "${result.name}"`, 'its fault met no call');
      return;
    }
    log.record(caseEvents.case, result);
    if (subject?.share === 'best' && wasInjected(result)) this.ledger.bestCases.add(result.id);
    const actors = requests.map(({ name, path }) => path?.title ?? name);
    const tests = requests.flatMap(({ test }) => test ?? []);
    this.#coverage?.count(titleOf(subject!), result, actors, { ...pairingOf({ subject, requests }), tests });
  }
}

function restOf(ranked: readonly Selected[], from: number): string {
  const faults = ranked.slice(from).map(({ spec }) => spec.fault);
  const counts = groupsOf(faults, String).map((same) => `${same[0]}: ${same.length}`);
  return `${faults.length} of ${ranked.length} cases (${counts.join(', ')})`;
}
