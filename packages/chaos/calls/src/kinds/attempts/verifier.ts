import { runInvariant } from '@qflow/systems';
import type { Attempt, Case } from '../../cases/case.ts';
import { type Alarm, causeOf, compared, storedDifferences } from '../../cases/violation.ts';
import { rules } from '../../findings/rules/catalogue.ts';
import { storedIn } from '../../instruments/effects/compare.ts';
import { exchangeOf, NotServed } from '../../instruments/harness/entry.ts';
import { callsOf, type Reference, type Sampling } from '../../instruments/harness/sampler.ts';
import { meets } from '../../instruments/trace/timers.ts';
import { WAITS } from '../../instruments/trace/waits.ts';
import type { Budget } from './budget.ts';
import { Leaks } from './leaks.ts';
import { Sweeps } from './sweeps.ts';

type Given = Sampling & { readonly budget: Budget };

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

  hasWaitedFor(alarm: Alarm): boolean {
    return this.#waitedOut.has(causeOf(alarm)) || this.#cutShort?.has(causeOf(alarm)) === true;
  }

  /** Gives each wrong state hardly any time. The breach of an invariant may outlast its attempt, so that keeps all. */
  async briefly<Result>(
    work: () => Promise<Result>,
  ): Promise<{ readonly result: Result; readonly wasCutShort: boolean }> {
    const cutShort = new Set<string>();
    this.#cutShort = this.#context.application.invariant === undefined ? cutShort : undefined;
    try {
      return { result: await work(), wasCutShort: cutShort.size > 0 };
    } finally {
      this.#cutShort = undefined;
    }
  }

  /**
   * Looks until there is no alarm, or the time for repairs is over.
   * @param isBrief a half-done request gets no more time than a known cause. The caller must not fail the case on it
   */
  async untilRight(look: () => Promise<readonly Alarm[]>, isBrief = false): Promise<readonly Alarm[]> {
    const { recorder, processes } = this.#context;
    await processes.revive();
    const beganMs = recorder.nowMs;
    const isCutShort = ({ rule }: Alarm): boolean => isBrief && rule === 'half-done';
    for (
      let pauseMs: number = WAITS.repair.firstPauseMs;
      ;
      pauseMs = Math.min(2 * pauseMs, WAITS.repair.longestPauseMs)
    ) {
      const waitedMs = recorder.nowMs - beganMs;
      const { length: calls } = recorder.trace;
      const alarms = await look();
      if (alarms.length === 0) this.#slowestRepairMs = Math.max(this.#slowestRepairMs, waitedMs);
      const limitMs = Math.max(0, ...alarms.map((alarm) => this.#limitMs(alarm, isCutShort(alarm))));
      const isWhole = waitedMs >= limitMs || (await this.#isPastRepair(alarms, limitMs, calls));
      if (isWhole || (this.isBrief && alarms.every((alarm) => waitedMs >= this.#briefMs(alarm)))) {
        const causes = isWhole ? this.#waitedOut : this.#cutShort!;
        for (const alarm of alarms) if (!isWhole || !isCutShort(alarm)) causes.add(causeOf(alarm));
        this.#hasLeftHalfDone ||=
          isWhole && limitMs > WAITS.repair.leastMs && alarms.some(({ rule }) => rule === 'half-done');
        await this.#sweeps.afterWait(alarms, look, waitedMs);
        return alarms;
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
   * Adds the alarms of exits, leaks, lost service and the invariant to an attempt, and leaves the application fit for the next.
   * @param mayBreakService a plain request has to work after it, also where nothing else went wrong
   */
  checked(attempt: Case['attempt'], mayBreakService: boolean): Case['attempt'] {
    const { recorder, requester, deferral } = this.#context;
    return this.#sweeps.excusing(async () => {
      // The leak of a reference is not the doing of this case.
      if ((await this.#leaks.find()).length > 0) await this.#restart();
      requester.foreignReads.trust();
      const found = await attempt().catch(async (thrown) => {
        if (!(thrown instanceof NotServed)) throw thrown;
        if ((await this.#plainRequest()).length > 0) await this.#restart();
        return attempt();
      });
      await recorder.tap.release('deliver');
      await deferral.finish();
      return found && { ...found, alarms: await this.#aftermath(found, mayBreakService) };
    });
  }

  async #aftermath(attempt: Attempt, mayBreakService: boolean): Promise<readonly Alarm[]> {
    const { processes, sandbox } = this.#context;
    const leaks = await this.#leaks.find();
    // A leak explains a later hang.
    const alarms =
      leaks.length > 0
        ? [...attempt.alarms.filter(({ rule }) => rules[rule].check !== 'serves-again'), ...leaks]
        : [...attempt.alarms];
    const subject = this.#context.requester.foreignReads.find();
    // It explains every other difference of the reads.
    if (subject !== undefined)
      alarms.splice(
        0,
        Infinity,
        { rule: 'foreign-read', subject },
        ...alarms.filter(({ rule }) => rules[rule].check !== 'correct-reads'),
      );
    const needsRestart = (): boolean => alarms.some(({ rule }) => rules[rule].needsRestart);
    const breach = await this.invariant();
    // A plain request would get a fresh fork, which no case has touched.
    const mayBeBroken = !sandbox?.forks && (mayBreakService || alarms.length > 0);
    if (!needsRestart() && mayBeBroken) alarms.push(...(await this.#plainRequest()));
    for (const { event, how, error } of (await processes.newExits()).slice(0, 1))
      alarms.unshift({ rule: 'crash', subject: event.node, exit: event, how, error });
    if ((breach.length > 0 && this.#invariantBreaches === 1) || alarms.some(({ rule }) => rules[rule].needsNewData))
      await this.startAnew();
    else if (needsRestart()) await this.#restart();
    return [...alarms, ...breach];
  }

  /** A request on a fresh item has to be acknowledged, and to change every table that it changes otherwise. */
  #plainRequest(): Promise<readonly Alarm[]> {
    const { sampler } = this.#context;
    const subject = 'a plain request';
    return this.untilRight(async () => {
      try {
        const execution = await sampler.begin(this.#plain.scenario);
        const reply = await execution.send(0);
        if (reply.outcome !== 'accepted') throw new NotServed(reply);
        await execution.rest();
        const whole = sampler.effectOf(this.#plain);
        const mismatch = sampler
          .graderFor({ after: 'fault', outcomes: [whole] })
          .grade(whole, sampler.linesOf(await execution.observeStores()));
        if (storedIn(mismatch.missing).length === 0) return [];
        return [{ rule: 'no-recovery', ...compared(mismatch), subject, sender: 'plain' }];
      } catch (thrown) {
        if (!(thrown instanceof NotServed)) throw thrown;
        return [{ rule: 'no-recovery', subject, sender: 'plain', exchange: exchangeOf(thrown.reply) }];
      }
    });
  }

  /** Where the data of a breach stays, the command says nothing about the cases after the one that has repeated it. */
  async invariant(): Promise<readonly Alarm[]> {
    const { application, run } = this.#context;
    if (application.invariant === undefined || this.#invariantBreaches > 1) return [];
    async function look(): Promise<readonly Alarm[]> {
      const { code, summary } = await runInvariant(application, run.cluster);
      if (code === null) throw new Error(`the command of "invariant" ${summary}`);
      return code === 0 ? [] : [{ rule: 'invariant', subject: 'the command', summary }];
    }
    const alarms = await this.#sweeps.excuseInPlace(await this.untilRight(look), look);
    this.#invariantBreaches = alarms[0]?.rule === 'invariant' ? this.#invariantBreaches + 1 : 0;
    return alarms;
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
  async #isPastRepair(alarms: readonly Alarm[], limitMs: number, calls: number): Promise<boolean> {
    const { recorder, sandbox } = this.#context;
    const isOfRows = (alarm: Alarm): boolean =>
      this.#limitMs(alarm, false) === 0 ||
      (storedDifferences(alarm).length > 0 &&
        alarm.when === undefined &&
        rules[alarm.rule].check !== 'retry-completes');
    if (!sandbox?.forks || limitMs > WAITS.repair.leastMs || !alarms.every(isOfRows)) return false;
    await recorder.rest(WAITS.silence.ms);
    return (await recorder.isOver()) && !recorder.trace.slice(calls).some(({ isDurable }) => isDurable);
  }

  #briefMs(alarm: Alarm): number {
    // Its server would be restarted, so a second attempt may not meet the same state.
    if (alarm.rule === 'no-recovery') return this.#limitMs(alarm, false);
    if (this.#context.requester.isSilent && this.#slowestRepairMs < WAITS.repair.firstPauseMs)
      return WAITS.repair.firstPauseMs;
    return Math.max(WAITS.repair.leastMs, this.#limitMs(alarm, true));
  }

  #limitMs(alarm: Alarm, isBrief: boolean): number {
    const { requester, recorder, application, budget } = this.#context;
    const { hasBackground, withinMs } = requester;
    if (alarm.rule === 'minor-difference' || alarm.rule === 'response-in-race' || alarm.rule === 'both-won') return 0;
    // Where no worker takes a request up, only a pool or a cache heals by itself.
    const isFinal =
      !budget.awaitsRepairs &&
      !recorder.background.mayLeaveWork(callsOf(this.#plain)) &&
      !['no-recovery', 'stale-read'].includes(alarm.rule);
    if (isFinal && application.requests.promises?.within === undefined) return WAITS.repair.leastMs;
    const polls = recorder.timers.flatMap(({ calls }) => calls).filter((poll) => meets(poll, callsOf(this.#plain)));
    if (isBrief || this.#waitedOut.has(causeOf(alarm)))
      return Math.min(
        withinMs,
        Math.max(
          2 * this.#slowestRepairMs,
          2 * recorder.background.periodMs(polls),
          rules[alarm.rule].mayHeal ? WAITS.repair.leastMs : 0,
        ),
      );
    const mayHeal = hasBackground || rules[alarm.rule].mayHeal || application.requests.promises?.within !== undefined;
    return mayHeal ? withinMs : WAITS.repair.leastMs;
  }
}
