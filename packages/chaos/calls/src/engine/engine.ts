import { caseEvents, hasVerdict, mayStayUntested } from '@qflow/core';
import { type Subject, titleOf } from '../cases/subject.ts';
import { NO_TIME } from '../instruments/harness/case-log.ts';
import { NotServed, pathOf } from '../instruments/harness/entry.ts';
import type { Instruments } from '../instruments/harness/instruments.ts';
import { Unanswered } from '../instruments/harness/outside-calls.ts';
import { callsOf, entryIn } from '../instruments/harness/sampler.ts';
import { brief } from '../instruments/trace/call.ts';
import { findLateWrites, type Tried } from '../instruments/visibility/late-writes.ts';
import { listenForSlowTimers, listStrays, SLOW_TIMER_ADVICE } from '../instruments/visibility/slow-timers.ts';
import { UNSEEN_EVENT } from '../instruments/visibility/unseen.ts';
import type { Context } from '../kinds/attempts/context.ts';
import { callFaults } from '../kinds/call-faults.ts';
import { kinds } from '../kinds/catalogue.ts';
import { kindsOfCommands } from '../kinds/commands.ts';
import { type Candidate, casesOf, type Kind, outlineOf, type Suite } from '../kinds/kind.ts';
import { orderedLocks } from '../kinds/ordered-locks.ts';
import { pairRaces } from '../kinds/pair-races.ts';
import { redeliveries } from '../kinds/redeliveries.ts';
import { explain, type UntestedReason, untestedReasonOf } from '../plan/model/untested.ts';
import { Planner } from '../plan/planner.ts';
import { profile, untested, verifyReplay } from './profile.ts';
import { CaseRunner, type Selected } from './run-cases.ts';
import type { Source } from './source.ts';

/**
 * Runs the cases of these suites for each entry of a source. Tests, traffic, written operations and commands all use this one loop.
 *
 * For `POST /spend` the engine takes these steps:
 * 1. `profile` sends the request a few times without a fault, and learns its calls, its effect and the masks.
 * 2. Each kind plans its cases from those calls, such as "hold after `select card`" or "fail `update card`".
 * 3. The planner selects among them, by quotas, `--case` and `--all-cases`.
 * 4. `CaseRunner` runs each case, confirms a new violation by repeating it, and finds its source line.
 *
 * Cases that kill a process or need a new deployment could spoil other entries, so `#finish` runs them after the last one.
 */
export const runSource = (instruments: Instruments, source: Source, suites: readonly Suite[]): Promise<void> =>
  new Engine(instruments, source, suites).run();

interface SubjectCases {
  readonly context: Context;
  readonly cases: readonly Selected[];
  /** They wait for the last entry. */
  readonly kills: readonly Selected[];
}

type Tested = SubjectCases & Tried;

const NOT_REPLAYED =
  'it does not replay any more, as where a restart has ended a login in memory; "restarts: false" cuts the connections instead';

class Engine {
  readonly #instruments: Instruments;
  readonly #source: Source;
  readonly #planner: Planner;
  readonly #runner: CaseRunner;
  readonly #suites: readonly Suite[];
  #hasListenedAgain = false;

  constructor(instruments: Instruments, source: Source, suites: readonly Suite[]) {
    this.#instruments = instruments;
    this.#source = source;
    this.#runner = new CaseRunner(instruments, source);
    this.#planner = new Planner(source, instruments.run.selection, instruments.log, this.#runner.ledger.quotas);
    this.#suites = suites;
  }

  /** The abilities of a paused test depend on its process. */
  get #kinds(): readonly Kind[] {
    return this.#planner.kindsOf(kinds, this.#suites);
  }

  #kindsFor({ scenario, hasOnlyPairs, hasOnlyBest }: Subject): readonly Kind[] {
    const [entry] = scenario.entries;
    if (entry.kind === 'command') return this.#planner.kindsOf(kindsOfCommands, this.#suites);
    const isGuessed = entry.kind === 'call' && entry.guessedAs !== undefined;
    return this.#kinds
      .filter((one) => !isGuessed || one === pairRaces || one === orderedLocks)
      .filter((one) => !hasOnlyPairs || one === pairRaces || one === redeliveries || one === orderedLocks)
      .filter((one) => !hasOnlyBest || one === pairRaces || one === callFaults);
  }

  async run(): Promise<void> {
    await this.#testAll(this.#source.subjects());
    await this.#testAll(this.#source.subjectsAfterRestart?.() ?? []);
    if (this.#source.ledger === undefined) this.#runner.ledger.verifySelection(this.#instruments.run.selection);
  }

  async #testAll(subjects: ReturnType<Source['subjects']>): Promise<void> {
    const tested: Tested[] = [];
    for await (const subject of subjects) {
      await this.#guarded(subject, async () => void tested.push(await this.#test(subject)));
      if (this.#source.entriesLastFor !== 'restart') await this.#finish(tested.splice(0));
    }
    await this.#finish(tested);
  }

  async #test(subject: Subject): Promise<Tested> {
    const { recorder, log } = this.#instruments;
    const fromMs = recorder.nowMs;
    const first = await this.#runner.measured('plan', () => this.#plan(subject));
    const { context, cases, kills } = (await this.#planForSlowTimer(first)) ?? first;
    const isInTime = await this.#runner.run(context, this.#dueAmong(cases, subject));
    // Until they have run, none of their findings counts as fixed.
    for (const { result } of kills) log.record(caseEvents.case, result);
    await verifyReplay(context);
    if (!subject.hasOnlyPairs) this.#conclude(subject, cases, isInTime);
    return { context, cases, kills, fromMs, plain: context.plain, toMs: recorder.nowMs };
  }

  /** The best cases may have run in an earlier pass. */
  #dueAmong(cases: readonly Selected[], { hasOnlyBest }: Subject): readonly Selected[] {
    const { bestCases } = this.#runner.ledger;
    return cases.filter(({ spec, result }) => (hasOnlyBest ? spec.isBest : !bestCases.has(result.id)));
  }

  #conclude(subject: Subject, cases: readonly Selected[], isInTime: boolean): void {
    const { coverage } = this.#source;
    const title = titleOf(subject);
    if (coverage === undefined) return;
    const { selection } = this.#instruments.run;
    const wantsRace = selection !== 'none' && typeof selection !== 'object' && this.#suites.includes('races');
    const hasRace = cases.some(({ spec }) => spec.isOwnRace);
    if (wantsRace && !hasRace) coverage.markUnraced(title);
    if (subject.hasOnlyBest) coverage.limit(title, 'best');
    else coverage.limit(title, isInTime ? undefined : 'some');
    const hasHadBest = coverage.outcomeOf(title) === 'passed';
    if (isInTime || hasHadBest || !coverage.results.some(hasVerdict)) coverage.end(title, 'passed');
    else coverage.skip(title, 'no-time');
  }

  /** The phases that follow the first cases of these entries. */
  async #finish(tested: readonly Tested[]): Promise<void> {
    if (tested.length === 0) return;
    await this.#findLateWrites(tested);
    const plans: SubjectCases[] = [];
    for (const one of tested) plans.push(await this.#runForSlowTimer(one));
    const open = new Set(plans);
    if (!this.#isOver && plans.some(({ kills }) => kills.length > 0)) {
      if (!this.#source.deadline?.isOver) await this.#instruments.processes.restartAll();
      await this.#runLate('the kills', open, async ({ kills }) => kills);
    }
    for (const kind of this.#kinds.filter((one) => this.#phaseOf(one) === 'last')) {
      const { supervisor } = this.#instruments.run;
      const isOptional = this.#isOptional(kind);
      const work = () => this.#runLate(kind.noun, open, ({ context }) => this.#planLast(kind, context), isOptional);
      await (isOptional && supervisor ? supervisor.excusingRestarts(work) : work());
    }
    for (const { context } of plans) context.sampler.listMasks();
  }

  #phaseOf(kind: Kind): 'first' | 'kills' | 'last' {
    if (kind.breaks === 'deployment' || kind.runsLast) return 'last';
    if (kind.breaks === undefined || this.#source.entriesLastFor !== 'restart') return 'first';
    if (kind.breaks === 'connections') return 'last';
    return this.#instruments.application.requests.restarts === false ? 'first' : 'kills';
  }

  /** Whether an obstacle only leaves its cases out. Recorded logins may not outlast the restarts and the cuts of the last phase. */
  #isOptional(kind: Kind): boolean {
    return kind.runsLast === true || (this.#phaseOf(kind) === 'last' && this.#source.entriesLastFor === 'restart');
  }

  get #isOver(): boolean {
    const { selection } = this.#instruments.run;
    return (
      selection === 'none' || this.#runner.hasRunOnlyCase || (selection === 'quick' && this.#source.budget.isBrief)
    );
  }

  async #plan(subject: Subject): Promise<SubjectCases> {
    const contexts: Context[] = [];
    const all = [];
    for await (const context of profile(this.#instruments, this.#source, subject)) {
      contexts.push(context);
      for (const kind of this.#kindsFor(subject)) {
        if (this.#hasOnlyCaseAmong(all, subject)) break;
        if (this.#phaseOf(kind) !== 'last' && (context.subject === subject || kind.dependsOnState))
          all.push(...(await this.#candidatesOf(kind, context)));
      }
    }
    const selected = this.#select(all, subject);
    const inPhase = (wanted: 'first' | 'kills') => selected.filter(({ phase }) => phase === wanted);
    return { context: contexts[0]!, cases: inPhase('first'), kills: inPhase('kills') };
  }

  /** Later kinds then need not learn anything. */
  #hasOnlyCaseAmong(all: readonly Candidate[], subject: Subject): boolean {
    return typeof this.#instruments.run.selection === 'object' && this.#select(all, subject).length > 0;
  }

  async #planLast(kind: Kind, context: Context): Promise<readonly Selected[]> {
    const { coverage } = this.#source;
    const name = titleOf(context.subject);
    if (coverage?.outcomeOf(name) === 'untested' || !this.#kindsFor(context.subject).includes(kind)) return [];
    try {
      return this.#select(await this.#candidatesOf(kind, context), context.subject);
    } catch (thrown) {
      if (!(thrown instanceof NotServed)) throw thrown;
      context.log.leaveOut(`${kind.noun} of ${name}`, thrown.message);
      return [];
    }
  }

  #select<One extends Candidate>(all: readonly One[], subject: Subject) {
    const [entry] = subject.scenario.entries;
    const path = pathOf(entry);
    return this.#planner.select(all, this.#source.coverage && titleOf(subject)).map((one) => ({
      ...one,
      subject,
      result: { ...one.result, ...(path && { endpoint: entry.name, path: path.id }) },
    }));
  }

  async #candidatesOf(kind: Kind, context: Context) {
    const { application, subject, plain } = context;
    const outline = outlineOf(application, entryIn(plain).name, callsOf(plain), subject.name);
    const marks = { phase: this.#phaseOf(kind), isOptional: this.#isOptional(kind) };
    return (await casesOf(kind, context, outline)).map((one) => ({ ...marks, ...one }));
  }

  /** A timer that is found only now may give the entry a job, so all is learnt anew. */
  async #planForSlowTimer({ context }: SubjectCases): Promise<SubjectCases | undefined> {
    const { recorder, requester, budget, plain, subject } = context;
    const { length } = recorder.timers;
    if (!budget.awaitsSlowTimers || this.#hasListenedAgain || this.#runner.hasRunOnlyCase) return undefined;
    this.#hasListenedAgain = await listenForSlowTimers(context, plain);
    if (recorder.timers.length <= length) return undefined;
    requester.forgetProfiles();
    return this.#plan(subject);
  }

  async #runForSlowTimer(done: SubjectCases): Promise<SubjectCases> {
    const { requester, budget, plain } = done.context;
    if (!budget.awaitsSlowTimers) return done;
    const countJobs = async () => (await requester.profileOf(entryIn(plain))).jobs.length;
    const jobs = await countJobs();
    const plan = (await this.#planForSlowTimer(done)) ?? done;
    // The first cases have not waited for a job of that timer.
    const counted = (await countJobs()) > jobs ? [] : done.cases.map(({ result }) => result.id);
    const due = plan.cases.filter(({ result }) => !counted.includes(result.id));
    await this.#runner.run(plan.context, due);
    listStrays(plan.context, plan.context.plain);
    return plan;
  }

  async #findLateWrites(tested: readonly Tested[]): Promise<void> {
    const { coverage, budget, deadline } = this.#source;
    const { log } = this.#instruments;
    const others = await findLateWrites(this.#instruments, tested, ({ context: { subject } }, search) =>
      this.#guarded(subject, async () => {
        const isOpen = (coverage?.outcomeOf(titleOf(subject)) ?? 'passed') === 'passed' && !deadline?.isOver;
        const unseen = isOpen && (await search());
        if (unseen) return coverage ? untested(unseen) : log.record(UNSEEN_EVENT, unseen);
      }),
    );
    // Otherwise they may still prove to be timers.
    for (const call of budget.awaitsSlowTimers ? [] : others)
      log.leaveOut(
        `"${brief(call)}"`,
        `it is made in the background, and no case has waited for it; ${SLOW_TIMER_ADVICE}`,
      );
  }

  /** @param open loses each entry that can have no further case @param isOptional no obstacle changes a verdict */
  async #runLate(
    noun: string,
    open: Set<SubjectCases>,
    casesFor: (plan: SubjectCases) => Promise<readonly Selected[]>,
    isOptional = false,
  ) {
    const { coverage, deadline } = this.#source;
    const { run, log } = this.#instruments;
    const all = [...open];
    const leaveOut = (whose: string, why: string, plans: readonly SubjectCases[]) =>
      log.leaveOut(`${noun} of ${whose}, and the kinds of case after them`, why, {
        entries: plans.map(({ context }) => context.subject.name),
      });
    for (const [place, plan] of all.entries()) {
      const { context } = plan;
      const name = titleOf(plan.context.subject);
      if (this.#isOver) return;
      const whyNone = deadline?.isOver ? NO_TIME : run.supervisor?.excusedRestart()?.message;
      if (whyNone !== undefined) {
        open.clear();
        return leaveOut(`${all.length - place} endpoints`, whyNone, all.slice(place));
      }
      const { length: exits } = run.exits();
      // An obstacle must not hide a defect of the tool, or a process that has exited and does not start again.
      const mayLeaveOut = (): boolean =>
        isOptional && (run.exits().length === exits || !run.supervisor?.excusedRestart());
      const untestedReason = await this.#whyNotRepeatable(async () => {
        const cases = await this.#runner.measured('plan', () => casesFor(plan));
        if (cases.length === 0) return;
        if (coverage) run.onCase(`${noun} of ${name}`, place + 1, all.length);
        if (await this.#whyNotRepeatable(() => verifyReplay(context))) {
          open.delete(plan);
          return leaveOut(name, NOT_REPLAYED, [plan]);
        }
        await this.#runner.run(context, cases);
        if (!context.subject.hasOnlyPairs) coverage?.end(name, 'passed');
      }).catch((thrown) => {
        // Without a verdict for each entry, an obstacle would end the whole experiment.
        if (!mayLeaveOut() || !(thrown instanceof NotServed || thrown instanceof Unanswered)) throw thrown;
        return void log.leaveOut(`${noun} of ${name}`, thrown.message, { entries: [context.subject.name] });
      });
      if (untestedReason === undefined) continue;
      open.delete(plan);
      if (mayLeaveOut() && mayStayUntested(untestedReason)) leaveOut(name, explain(untestedReason).why, [plan]);
      else coverage!.end(name, untestedReason);
    }
  }

  async #guarded(subject: Subject, work: () => Promise<void>): Promise<void> {
    const untestedReason = await this.#whyNotRepeatable(work);
    if (untestedReason === undefined) return;
    if (subject.hasOnlyPairs && mayStayUntested(untestedReason))
      this.#instruments.log.leaveOut(`further pairs of ${titleOf(subject)}`, explain(untestedReason).why);
    else this.#source.coverage!.end(titleOf(subject), untestedReason);
  }

  /** With a verdict for each entry, one that cannot be tested does not end the others. */
  async #whyNotRepeatable(work: () => Promise<void>): Promise<UntestedReason | undefined> {
    try {
      return void (await work());
    } catch (thrown) {
      if (this.#source.coverage === undefined) throw thrown;
      this.#instruments.run.signal.throwIfAborted();
      await this.#instruments.recorder.tap.release('deliver');
      return untestedReasonOf(thrown);
    }
  }
}
