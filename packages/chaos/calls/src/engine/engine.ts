import { caseEvents, hasVerdict, mayStayUntested } from '@qflow/core';
import { type Subject, titleOf } from '../cases/subject.ts';
import type { Instruments } from '../instruments/harness/instruments.ts';
import { entryIn } from '../instruments/harness/reference.ts';
import { brief } from '../instruments/trace/call.ts';
import { findLateWrites, type Tried } from '../instruments/visibility/late-writes.ts';
import { listMasks } from '../instruments/visibility/masked.ts';
import { listenForSlowTimers, listStrays, SLOW_TIMER_ADVICE } from '../instruments/visibility/slow-timers.ts';
import { UNSEEN_EVENT } from '../instruments/visibility/unseen.ts';
import type { Suite } from '../kinds/kind.ts';
import { explain } from '../plan/model/untested.ts';
import { LatePhases } from './late-phases.ts';
import { obstacleOf } from './obstacles.ts';
import { logAbout, untested, verifyReplay } from './profile.ts';
import { CaseRunner, type Selected } from './run-cases.ts';
import type { Source } from './source.ts';
import { type SubjectCases, SubjectPlanner } from './subject-planner.ts';

/**
 * Runs the cases of these suites for each entry of a source. Tests, traffic, written operations and commands all use this one loop.
 *
 * For `POST /spend` the engine takes these steps:
 * 1. `profile` sends the request a few times without a fault, and learns its calls, its effect and the masks.
 * 2. Each kind plans its cases from those calls, such as "hold after `select card`" or "fail `update card`".
 * 3. The planner selects among them, by quotas, `--case` and `--all-cases`.
 * 4. `CaseRunner` runs each case, confirms a new violation by repeating it, and finds its source line.
 *
 * Cases that kill a process or need a new deployment could spoil other entries, so they run in later phases, which `phases.ts` lists.
 */
export const runSource = (instruments: Instruments, source: Source, suites: readonly Suite[]): Promise<void> =>
  new Engine(instruments, source, suites).run();

type Tested = SubjectCases & Tried;

class Engine {
  readonly #instruments: Instruments;
  readonly #source: Source;
  readonly #planner: SubjectPlanner;
  readonly #runner: CaseRunner;
  readonly #late: LatePhases;
  readonly #suites: readonly Suite[];
  #hasListenedAgain = false;

  constructor(instruments: Instruments, source: Source, suites: readonly Suite[]) {
    this.#instruments = instruments;
    this.#source = source;
    this.#runner = new CaseRunner(instruments, source);
    this.#planner = new SubjectPlanner(instruments, source, suites, this.#runner.ledger);
    this.#late = new LatePhases(instruments, source, this.#planner, this.#runner);
    this.#suites = suites;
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
    const first = await this.#runner.measured('plan', () => this.#planner.plan(subject));
    const { context, cases, kills } = (await this.#planForSlowTimer(first)) ?? first;
    const isInTime = await this.#runner.run(context, this.#dueAmong(cases, subject));
    // Until they have run, none of their findings counts as fixed.
    for (const { result } of kills) log.record(caseEvents.case, result);
    await verifyReplay(context);
    if (subject.share !== 'pairs') this.#conclude(subject, cases, isInTime);
    return { context, cases, kills, fromMs, plain: context.plain, toMs: recorder.nowMs };
  }

  /** The best cases may have run in an earlier pass. */
  #dueAmong(cases: readonly Selected[], { share }: Subject): readonly Selected[] {
    const { bestCases } = this.#runner.ledger;
    return cases.filter(({ spec, result }) => (share === 'best' ? spec.isBest : !bestCases.has(result.id)));
  }

  #conclude(subject: Subject, cases: readonly Selected[], isInTime: boolean): void {
    const { coverage } = this.#source;
    const title = titleOf(subject);
    if (coverage === undefined) return;
    const { selection } = this.#instruments.run;
    const wantsRace = selection !== 'none' && typeof selection !== 'object' && this.#suites.includes('races');
    const hasRace = cases.some(({ spec }) => spec.isOwnRace);
    if (wantsRace && !hasRace) coverage.markUnraced(title);
    if (subject.share === 'best') coverage.limit(title, 'best');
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
    await this.#late.run(plans);
    for (const { context } of plans) listMasks(context);
  }

  /** A timer that is found only now may give the entry a job, so all is learnt anew. */
  async #planForSlowTimer({ context }: SubjectCases): Promise<SubjectCases | undefined> {
    const { recorder, requester, budget, plain, subject } = context;
    const { length } = recorder.timers;
    if (!budget.awaitsSlowTimers || this.#hasListenedAgain || this.#runner.hasRunOnlyCase) return undefined;
    this.#hasListenedAgain = await listenForSlowTimers(context, plain);
    if (recorder.timers.length <= length) return undefined;
    requester.forgetProfiles();
    return this.#planner.plan(subject);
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

  /** With a verdict for each entry, one that cannot be tested does not end the others. */
  async #guarded(subject: Subject, work: () => Promise<void>): Promise<void> {
    const { coverage } = this.#source;
    const untestedReason = await obstacleOf(this.#instruments, this.#source, work);
    if (untestedReason === undefined) return;
    const title = titleOf(subject);
    if (subject.share === 'pairs' && mayStayUntested(untestedReason))
      logAbout(this.#instruments.log, coverage, [subject]).miss(
        `further pairs of ${title}`,
        explain(untestedReason).why,
      );
    else coverage!.end(title, untestedReason);
  }
}
