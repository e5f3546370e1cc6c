import { runInvariant } from '@qflow/systems';
import type { Attempt, Case } from '../../cases/case.ts';
import { causeOf, compared, storedDifferences, type Violation } from '../../cases/violation.ts';
import { rules } from '../../findings/rules/catalogue.ts';
import { storedIn } from '../../instruments/effects/compare.ts';
import { exchangeOf, NotServed } from '../../instruments/harness/entry.ts';
import type { Reference } from '../../instruments/harness/reference.ts';
import { callsOf } from '../../instruments/harness/reference.ts';
import type { Sampling } from '../../instruments/harness/sampler.ts';
import { meets } from '../../instruments/trace/timers.ts';
import { WAITS } from '../../instruments/trace/waits.ts';
import { judgeSymptoms } from '../../judge/judge.ts';
import type { Budget } from './budget.ts';
import { graderIn } from './judged.ts';
import { Leaks } from './leaks.ts';
import { Sweeps } from './sweeps.ts';

type Given = Sampling & { readonly budget: Budget };

interface Patience {
  /** A half-done request gets no more time than a known cause. The caller must not fail the case on it. */
  readonly isBrief?: boolean;
  /** Whether work may still follow a look that has shown these violations. It then gets the time of a late job. */
  awaits?(violations: readonly Violation[]): boolean;
}

/** Only its rule and its subject count, for the length of a wait. */
const LATE_JOB = { rule: 'late-job', subject: '', mismatch: { missing: [], extra: [] }, comparedWith: '' } as const;

/** Gives the application time to put things right, and applies the rules that hold after every case. */
export class Verifier {
  readonly #context: Given;
  readonly #plain: Reference;
  readonly #leaks: Leaks;
  readonly #sweeps: Sweeps;
  /** Causes that have had all of `promises.within` once. */
  readonly #waitedOut = new Set<string>();
  #hasLeftHalfDone = false;
  #slowestRepairMs = 0;
  #invariantBreaches = 0;
  /** Present within `briefly`: the causes that have had less than their time. */
  #cutShort: Set<string> | undefined;
  #leastBriefMs = 0;

  /** @param plain has just run, so the transactions and locks that are open now are the application's habit */
  static async after(context: Given, plain: Reference): Promise<Verifier> {
    return new Verifier(context, plain, await Leaks.besideThePresent(context));
  }

  private constructor(context: Given, plain: Reference, leaks: Leaks) {
    this.#context = context;
    this.#plain = plain;
    this.#leaks = leaks;
    this.#sweeps = new Sweeps(context, plain.scenario.origin);
  }

  /** Whether a half-done request has had all of `promises.within`, in an application that does nothing by itself. */
  get hasWaitedInVain(): boolean {
    return this.#hasLeftHalfDone && this.#slowestRepairMs < WAITS.repair.leastMs && this.#context.requester.isSilent;
  }

  /** Within `briefly`. */
  get isBrief(): boolean {
    return this.#cutShort !== undefined;
  }

  hasWaitedFor(violation: Violation): boolean {
    return this.#waitedOut.has(causeOf(violation)) || this.#cutShort?.has(causeOf(violation)) === true;
  }

  /**
   * Gives each wrong state hardly any time. The breach of an invariant may outlast its attempt, so that keeps all.
   * @param leastMs only a longer wait is cut short
   */
  async briefly<Result>(
    work: () => Promise<Result>,
    leastMs = 0,
  ): Promise<{ readonly result: Result; readonly wasCutShort: boolean }> {
    const cutShort = new Set<string>();
    this.#leastBriefMs = leastMs;
    this.#cutShort = this.#context.application.invariant === undefined ? cutShort : undefined;
    try {
      return { result: await work(), wasCutShort: cutShort.size > 0 };
    } finally {
      this.#cutShort = undefined;
    }
  }

  /** Looks until there is no violation, or the time for repairs is over. */
  async untilRight(
    look: () => Promise<readonly Violation[]>,
    { isBrief = false, awaits }: Patience = {},
  ): Promise<readonly Violation[]> {
    const { recorder, processes } = this.#context;
    await processes.revive();
    const beganMs = recorder.nowMs;
    const isCutShort = ({ rule }: Violation): boolean => isBrief && rule === 'half-done';
    for (
      let pauseMs: number = WAITS.repair.firstPauseMs;
      ;
      pauseMs = Math.min(2 * pauseMs, WAITS.repair.longestPauseMs)
    ) {
      const waitedMs = recorder.nowMs - beganMs;
      const { length: calls } = recorder.trace;
      const found = await look();
      const violations = awaits?.(found) ? [LATE_JOB] : found;
      if (violations.length === 0) this.#slowestRepairMs = Math.max(this.#slowestRepairMs, waitedMs);
      const limitMs = Math.max(0, ...violations.map((violation) => this.#limitMs(violation, isCutShort(violation))));
      const isWhole = waitedMs >= limitMs || (await this.#isPastRepair(violations, limitMs, calls));
      const mayCut = this.isBrief && waitedMs >= this.#leastBriefMs;
      if (isWhole || (mayCut && violations.every((violation) => waitedMs >= this.#briefMs(violation)))) {
        const causes = isWhole ? this.#waitedOut : this.#cutShort!;
        for (const violation of violations) if (!isWhole || !isCutShort(violation)) causes.add(causeOf(violation));
        this.#hasLeftHalfDone ||=
          isWhole && limitMs > WAITS.repair.leastMs && violations.some(({ rule }) => rule === 'half-done');
        await this.#sweeps.afterWait(found, look, waitedMs);
        return found;
      }
      recorder.tellWait(
        'the application to put a wrong state right (promises.within)',
        waitedMs,
        this.#context.requester.withinMs,
      );
      await recorder.listen('repair', Math.min(pauseMs, beganMs + limitMs - recorder.nowMs + 1));
      await processes.revive();
    }
  }

  /**
   * Adds the violations of exits, leaks, lost service and the invariant to an attempt, and leaves the application fit for the next.
   * @param mayBreakService a plain request has to work after it, also where nothing else went wrong
   */
  checked(attempt: Case['attempt'], mayBreakService: boolean): Case['attempt'] {
    const { recorder, requester, deferral, sandbox } = this.#context;
    return this.#sweeps.excusing(async () => {
      // The leak of a reference is not the doing of this case. That of a fork ends with the fork.
      const mayHaveLeak = !(sandbox?.forks && sandbox.isAlone);
      if (mayHaveLeak && (await this.#leaks.find()).length > 0) await this.#restart();
      requester.foreignReads.trust();
      const found = await attempt().catch(async (thrown) => {
        if (!(thrown instanceof NotServed)) throw thrown;
        if ((await this.#plainRequest()).length > 0) await this.#restart();
        return attempt();
      });
      await recorder.tap.release('deliver');
      await deferral.finish();
      return found && { ...found, violations: await this.#aftermath(found, mayBreakService) };
    });
  }

  async #aftermath(attempt: Attempt, mayBreakService: boolean): Promise<readonly Violation[]> {
    const { processes, sandbox } = this.#context;
    const leaks = await this.#leaks.find();
    // A leak explains a later hang.
    const violations =
      leaks.length > 0
        ? [...attempt.violations.filter(({ rule }) => rules[rule].check !== 'serves-again'), ...leaks]
        : [...attempt.violations];
    const subject = this.#context.requester.foreignReads.find();
    // It explains every other difference of the reads.
    if (subject !== undefined)
      violations.splice(
        0,
        Infinity,
        ...judgeSymptoms({ rule: 'foreign-read', subject }),
        ...violations.filter(({ rule }) => rules[rule].check !== 'correct-reads'),
      );
    const needsRestart = (): boolean => violations.some(({ rule }) => rules[rule].needsRestart);
    const breach = await this.invariant();
    // A plain request would get a fresh fork, which no case has touched.
    const mayBeBroken = !sandbox?.forks && (mayBreakService || violations.length > 0);
    if (!needsRestart() && mayBeBroken) violations.push(...(await this.#plainRequest()));
    for (const { event, how, error } of (await processes.newExits()).slice(0, 1))
      violations.unshift(...judgeSymptoms({ rule: 'crash', subject: event.node, exit: event, how, error }));
    if ((breach.length > 0 && this.#invariantBreaches === 1) || violations.some(({ rule }) => rules[rule].needsNewData))
      await this.startAnew();
    else if (needsRestart()) await this.#restart();
    return [...violations, ...breach];
  }

  /** A request on a fresh item has to be acknowledged, and to change every table that it changes otherwise. */
  #plainRequest(): Promise<readonly Violation[]> {
    const { sampler } = this.#context;
    const subject = 'a plain request';
    return this.untilRight(async () => {
      try {
        const execution = await sampler.begin(this.#plain.scenario);
        const reply = await execution.send(0);
        if (reply.outcome !== 'accepted') throw new NotServed(reply);
        await execution.rest();
        const whole = sampler.effectOf(this.#plain);
        const grader = graderIn(this.#context, { after: 'fault', outcomes: [whole] });
        const mismatch = grader.grade(whole, sampler.linesOf(await execution.observeStores()));
        const lacksRows = storedIn(mismatch.missing).length > 0;
        return judgeSymptoms(lacksRows && { rule: 'no-recovery', ...compared(mismatch), subject, sender: 'plain' });
      } catch (thrown) {
        if (!(thrown instanceof NotServed)) throw thrown;
        return judgeSymptoms({ rule: 'no-recovery', subject, sender: 'plain', exchange: exchangeOf(thrown.reply) });
      }
    });
  }

  /** Where the data of a breach stays, the command says nothing about the cases after the one that has repeated it. */
  async invariant(): Promise<readonly Violation[]> {
    const { application, run } = this.#context;
    if (application.invariant === undefined || this.#invariantBreaches > 1) return [];
    async function look(): Promise<readonly Violation[]> {
      const { code, summary } = await runInvariant(application, run.cluster);
      if (code === null) throw new Error(`the command of "invariant" ${summary}`);
      return judgeSymptoms(code !== 0 && { rule: 'invariant', subject: 'the command', summary });
    }
    const violations = await this.#sweeps.excuseInPlace(await this.untilRight(look), look);
    this.#invariantBreaches = violations[0]?.rule === 'invariant' ? this.#invariantBreaches + 1 : 0;
    return violations;
  }

  /** A lock in a store outlasts a restart. */
  async #restart(): Promise<void> {
    await this.#context.processes.restartAll();
    if ((await this.#plainRequest()).length > 0) await this.startAnew();
  }

  async startAnew(): Promise<void> {
    const { renew } = this.#plain.scenario.origin;
    if (renew === undefined) return;
    this.#invariantBreaches = 0;
    await renew();
    await this.#plainRequest();
  }

  /**
   * The least wait only covers a late commit. None can come where the application has ended all work, and has not written since
   * the look began. A retry is worth repeating all the same.
   * @param calls the length of the trace before the look
   */
  async #isPastRepair(violations: readonly Violation[], limitMs: number, calls: number): Promise<boolean> {
    const { recorder, sandbox } = this.#context;
    const isOfRows = (violation: Violation): boolean =>
      this.#limitMs(violation, false) === 0 ||
      (storedDifferences(violation).length > 0 &&
        violation.when === undefined &&
        rules[violation.rule].check !== 'retry-completes');
    if (!sandbox?.forks || limitMs > WAITS.repair.leastMs || !violations.every(isOfRows)) return false;
    await recorder.rest(WAITS.silence.ms);
    return (await recorder.isOver()) && !recorder.trace.slice(calls).some(({ isDurable }) => isDurable);
  }

  #briefMs(violation: Violation): number {
    // Its server would be restarted, so a second attempt may not meet the same state.
    if (violation.rule === 'no-recovery') return this.#limitMs(violation, false);
    if (this.#context.requester.isSilent && this.#slowestRepairMs < WAITS.repair.firstPauseMs)
      return WAITS.repair.firstPauseMs;
    return Math.max(WAITS.repair.leastMs, this.#limitMs(violation, true));
  }

  #limitMs(violation: Violation, isBrief: boolean): number {
    const { requester, recorder, application, budget } = this.#context;
    const { hasBackground, withinMs } = requester;
    if (violation.rule === 'minor-difference' || violation.rule === 'response-in-race' || violation.rule === 'both-won')
      return 0;
    // Where no worker takes a request up, only a pool or a cache heals by itself.
    const isFinal =
      !budget.awaitsRepairs &&
      !recorder.background.mayLeaveWork(callsOf(this.#plain)) &&
      !['no-recovery', 'stale-read'].includes(violation.rule);
    if (isFinal && application.requests.promises?.within === undefined) return WAITS.repair.leastMs;
    const polls = recorder.timers.flatMap(({ calls }) => calls).filter((poll) => meets(poll, callsOf(this.#plain)));
    if (isBrief || this.#waitedOut.has(causeOf(violation)))
      return Math.min(
        withinMs,
        Math.max(
          2 * this.#slowestRepairMs,
          2 * recorder.background.periodMs(polls),
          rules[violation.rule].mayHeal ? WAITS.repair.leastMs : 0,
        ),
      );
    const mayHeal =
      hasBackground || rules[violation.rule].mayHeal || application.requests.promises?.within !== undefined;
    return mayHeal ? withinMs : WAITS.repair.leastMs;
  }
}
