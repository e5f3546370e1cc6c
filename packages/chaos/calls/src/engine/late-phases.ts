import { mayStayUntested } from '@qflow/core';
import { titleOf } from '../cases/subject.ts';
import { NO_TIME } from '../instruments/harness/case-log.ts';
import { NotServed } from '../instruments/harness/entry.ts';
import type { Instruments } from '../instruments/harness/instruments.ts';
import { Unanswered } from '../instruments/harness/outside-calls.ts';
import { explain, Untested } from '../plan/model/untested.ts';
import { obstacleOf } from './obstacles.ts';
import type { Phase } from './phases.ts';
import { logAbout, verifyReplay } from './profile.ts';
import type { CaseRunner } from './run-cases.ts';
import type { Source } from './source.ts';
import type { SubjectCases, SubjectPlanner } from './subject-planner.ts';

const NOT_REPLAYED =
  'it does not replay any more, as where a restart has ended a login in memory; "restarts: false" cuts the connections instead';
const AND_LATER = ', and the kinds of case after them';

/** The reason why the rest of a phase does not run. `not-asked`: the command line has asked for no further case. */
type Skip = { readonly cause: 'not-asked' } | { readonly cause: 'quick' | 'no-time' | 'restart'; readonly why: string };

/** Runs the phases that follow the first cases of some entries. Each phase goes through all of them before the next begins. */
export class LatePhases {
  readonly #instruments: Instruments;
  readonly #source: Source;
  readonly #planner: SubjectPlanner;
  readonly #runner: CaseRunner;

  constructor(instruments: Instruments, source: Source, planner: SubjectPlanner, runner: CaseRunner) {
    this.#instruments = instruments;
    this.#source = source;
    this.#planner = planner;
    this.#runner = runner;
  }

  async run(plans: readonly SubjectCases[]): Promise<void> {
    const { processes, run } = this.#instruments;
    // An entry leaves this set once it can have no further case.
    const open = new Set(plans);
    for (const phase of this.#planner.latePhases) {
      if (phase.name === 'kills') {
        if (!plans.some((plan) => this.#planner.callsFor(phase, plan))) continue;
        if (this.#skip === undefined) await processes.restartAll();
      }
      const work = () => this.#runPhase(phase, open);
      await (phase.isOptional && run.supervisor ? run.supervisor.excusingRestarts(work) : work());
    }
  }

  get #skip(): Skip | undefined {
    const { selection, supervisor } = this.#instruments.run;
    const { budget, deadline } = this.#source;
    if (selection === 'none' || this.#runner.hasRunOnlyCase) return { cause: 'not-asked' };
    if (selection === 'quick' && budget.isBrief) return { cause: 'quick', why: '--quick has no time for them' };
    if (deadline?.isOver) return { cause: 'no-time', why: NO_TIME };
    const restart = supervisor?.excusedRestart();
    return restart && { cause: 'restart', why: restart.message };
  }

  async #runPhase(phase: Phase, open: Set<SubjectCases>): Promise<void> {
    const all = [...open];
    for (const [place, plan] of all.entries()) {
      const skip = this.#skip;
      if (skip !== undefined) return this.#list(skip, phase, all.slice(place), open);
      if (!(await this.#runEntry(phase, plan, place + 1, all.length))) open.delete(plan);
    }
  }

  /** @param rest the entries that have not had this phase */
  #list(skip: Skip, phase: Phase, rest: readonly SubjectCases[], open: Set<SubjectCases>): void {
    if (skip.cause === 'not-asked') return;
    if (skip.cause === 'quick') {
      for (const plan of rest) if (this.#planner.callsFor(phase, plan)) plan.context.log.miss(phase.noun, skip.why);
      return;
    }
    // A share of the cases has no late phase.
    const subjects = [...open].map(({ context }) => context.subject).filter(({ share }) => share === undefined);
    const log = logAbout(this.#instruments.log, this.#source.coverage, subjects);
    if (subjects.length > 0) log.miss(`${phase.noun} of ${rest.length} endpoints${AND_LATER}`, skip.why);
    open.clear();
  }

  /** Resolves with whether this entry can have further cases. */
  async #runEntry(phase: Phase, plan: SubjectCases, place: number, count: number): Promise<boolean> {
    const { coverage } = this.#source;
    const { run } = this.#instruments;
    const { context } = plan;
    const title = titleOf(context.subject);
    const what = `${phase.noun} of ${title}`;
    const { length: exits } = run.exits();
    // An obstacle must not hide a process that has exited and does not start again.
    const mayMiss = (): boolean =>
      phase.isOptional && (run.exits().length === exits || !run.supervisor?.excusedRestart());
    let replays = true;
    const obstacle = await obstacleOf(this.#instruments, this.#source, async () => {
      const cases = await this.#runner.measured('plan', () => this.#planner.casesIn(phase, plan));
      if (cases.length === 0) return;
      if (coverage) run.onCase(what, place, count);
      const ofReplay = await obstacleOf(this.#instruments, this.#source, () => verifyReplay(context));
      if (ofReplay !== undefined && !mayStayUntested(ofReplay)) throw new Untested(ofReplay);
      replays = ofReplay === undefined;
      if (!replays) return context.log.miss(what + AND_LATER, NOT_REPLAYED);
      await this.#runner.run(context, cases);
      if (context.subject.share !== 'pairs') coverage?.end(title, 'passed');
    }).catch((thrown) => {
      // Without a verdict for each entry, an obstacle would end the whole experiment.
      if (!mayMiss() || !(thrown instanceof NotServed || thrown instanceof Unanswered)) throw thrown;
      return void context.log.miss(what, thrown.message);
    });
    if (obstacle === undefined) return replays;
    if (mayMiss() && mayStayUntested(obstacle)) context.log.miss(what + AND_LATER, explain(obstacle).why);
    else coverage!.end(title, obstacle);
    return false;
  }
}
