import type { Application } from '@qflow/systems';
import type { Case, CaseSpec } from '../cases/case.ts';
import type { Call } from '../instruments/trace/call.ts';
import type { Context } from './attempts/context.ts';
import type { PairOutline } from './races/holds.ts';

// Each file of this folder is one kind of case, such as "fail each call" or "race with a partner", and `catalogue.ts` lists them.
// `repeat.ts` is a short example. The folders hold what several kinds share: `races/`, `faults/`, `start/` and `bursts/` each have their
// way to disturb and their oracle, and `attempts/` has the checks around every attempt.

export type Suite = 'races' | 'calls';

/**
 * `concurrency`: two entries run at once. `kills`: a process of the application can die, and start again.
 * `connections`: all its connections may break. `background`: its jobs and timers run. `deployments`: it can start anew.
 */
export type Ability = 'concurrency' | 'kills' | 'connections' | 'background' | 'deployments';

/** The calls around one subject, from which its cases follow. A forecast estimates them, and a run observes them. */
export interface Outline {
  /** Of its entry. */
  readonly name: string;
  /** Begins the names of its cases, where the entry has several subjects. */
  readonly label: string;
  readonly calls: readonly Call[];
  readonly read: readonly Call[];
  readonly pairs: readonly PairOutline[];
  readonly twoItems: readonly { readonly name: string; readonly calls: readonly Call[] }[];
  readonly hasInvariant: boolean;
}

/** @param calls those of the entry alone @param subject the name of its state */
export const outlineOf = (
  { invariant }: Application,
  name: string,
  calls: readonly Call[],
  subject = name,
): Outline => ({
  name,
  calls,
  label: subject === name ? '' : `(${subject}) `,
  read: [],
  pairs: [],
  twoItems: [],
  hasInvariant: invariant !== undefined,
});

/** One kind of case. It serves every source that has the abilities which it needs. */
export interface Kind<Spec extends CaseSpec = CaseSpec, Known extends object = object, Given = Context> {
  readonly name: string;
  /** Its cases, as the result lists them where they are left out. */
  readonly noun: string;
  /** Its row in the reference of the manual, in Markdown. */
  readonly description: string;
  readonly suites: readonly Suite[];
  readonly needs: readonly Ability[];
  /** The damage that may outlast its cases. The engine runs these late where other entries would suffer from it. */
  readonly breaks?: 'processes' | 'connections' | 'deployment';
  /** Its cases follow all others, and need a state that the application may lack. An obstacle only leaves them out. */
  readonly runsLast?: true;
  /** It also runs for the other states of an entry. */
  readonly dependsOnState?: true;
  /** Takes the runs without a fault that its cases need. A field with the name of one in `Outline` replaces that. */
  learn?(context: Given): Promise<Known>;
  /** Pure. A forecast calls it without `learn`. */
  plan(outline: Outline & Partial<Known>): readonly Spec[];
  caseOf(spec: Spec, context: Given, known: Known): Case;
}

/** A spec that aims at one call. */
export type AtCall<More = object> = CaseSpec & { readonly point: Call } & Readonly<More>;

/** Learns what a kind needs, and gives its specs with the means to run each. */
export async function casesOf<Given>(kind: Kind<CaseSpec, object, Given>, context: Given, outline: Outline) {
  const known = (await kind.learn?.(context)) ?? {};
  return kind
    .plan({ ...outline, ...known })
    .map((spec) => ({ kind: kind.name, spec, open: () => kind.caseOf(spec, context, known) }));
}

export type Candidate = Awaited<ReturnType<typeof casesOf>>[number];
