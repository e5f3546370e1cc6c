import { type Subject, titleOf } from '../cases/subject.ts';
import { NotServed, pathOf } from '../instruments/harness/entry.ts';
import type { Instruments } from '../instruments/harness/instruments.ts';
import { callsOf, entryIn } from '../instruments/harness/reference.ts';
import type { Context } from '../kinds/attempts/context.ts';
import { kinds } from '../kinds/catalogue.ts';
import { type Candidate, casesOf, type Kind, type Outline, outlineOf, type Suite } from '../kinds/kind.ts';
import { Planner } from '../plan/planner.ts';
import type { Ledger } from './ledger.ts';
import { kindsFor, latePhasesOf, type Phase, phaseOf, type Setting } from './phases.ts';
import { profile } from './profile.ts';
import type { Selected } from './run-cases.ts';
import type { Source } from './source.ts';

export interface SubjectCases {
  readonly context: Context;
  readonly cases: readonly Selected[];
  /** They wait for the last entry. */
  readonly kills: readonly Selected[];
}

const outlineIn = ({ application, subject, plain }: Context): Outline =>
  outlineOf(application, entryIn(plain).name, callsOf(plain), subject.name);

/** Lets each kind learn a subject, and selects the cases of each phase. */
export class SubjectPlanner {
  readonly #instruments: Instruments;
  readonly #source: Source;
  readonly #suites: readonly Suite[];
  readonly #planner: Planner;
  readonly #setting: Setting;

  constructor(instruments: Instruments, source: Source, suites: readonly Suite[], { quotas }: Ledger) {
    const { run, log, application } = instruments;
    this.#instruments = instruments;
    this.#source = source;
    this.#suites = suites;
    this.#planner = new Planner(source, run.selection, log, quotas);
    this.#setting = { entriesLastFor: source.entriesLastFor, restarts: application.requests.restarts !== false };
  }

  /** The abilities of a paused test depend on its process, so its phases may change. */
  get latePhases(): readonly Phase[] {
    return latePhasesOf(this.#planner.kindsOf(kinds, this.#suites), this.#setting);
  }

  /** The first cases and the kills, which share their quotas. */
  async plan(subject: Subject): Promise<SubjectCases> {
    const contexts: Context[] = [];
    const all = [];
    for await (const context of profile(this.#instruments, this.#source, subject)) {
      contexts.push(context);
      for (const kind of this.#kindsFor(subject)) {
        if (this.#hasOnlyCaseAmong(all, subject)) break;
        if (phaseOf(kind, this.#setting).name !== 'last' && (context.subject === subject || kind.dependsOnState))
          all.push(...(await this.#candidatesOf(kind, context)));
      }
    }
    const selected = this.#select(all, subject);
    const inPhase = (wanted: Phase['name']) => selected.filter(({ phase }) => phase === wanted);
    return { context: contexts[0]!, cases: inPhase('first'), kills: inPhase('kills') };
  }

  async casesIn({ kind }: Phase, { context, kills }: SubjectCases): Promise<readonly Selected[]> {
    if (kind === undefined) return kills;
    if (!this.#gets(context.subject, kind)) return [];
    try {
      return this.#select(await this.#candidatesOf(kind, context), context.subject);
    } catch (thrown) {
      if (!(thrown instanceof NotServed)) throw thrown;
      context.log.miss(`${kind.noun} of ${titleOf(context.subject)}`, thrown.message);
      return [];
    }
  }

  /** Whether the trace alone shows a case of this late phase. It sends nothing. */
  callsFor({ kind }: Phase, { context, kills }: SubjectCases): boolean {
    if (kind === undefined) return kills.length > 0;
    return this.#gets(context.subject, kind) && kind.plan(outlineIn(context)).some(({ isEquivalent }) => !isEquivalent);
  }

  #gets(subject: Subject, kind: Kind): boolean {
    return this.#source.coverage?.outcomeOf(titleOf(subject)) !== 'untested' && this.#kindsFor(subject).includes(kind);
  }

  #kindsFor(subject: Subject): readonly Kind[] {
    return kindsFor(subject, this.#planner, this.#suites);
  }

  /** Later kinds then need not learn anything. */
  #hasOnlyCaseAmong(all: readonly Candidate[], subject: Subject): boolean {
    return typeof this.#instruments.run.selection === 'object' && this.#select(all, subject).length > 0;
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
    const { name: phase, isOptional } = phaseOf(kind, this.#setting);
    return (await casesOf(kind, context, outlineIn(context))).map((one) => ({ phase, isOptional, ...one }));
  }
}
