import { type CaseResult, type CaseSelection, groupsOf, type NonEmpty } from '@qflow/core';
import type { CaseSpec } from '../cases/case.ts';
import { identitiesOf } from '../cases/case-id.ts';
import type { CaseLog } from '../instruments/harness/case-log.ts';
import type { Budget } from '../kinds/attempts/budget.ts';
import type { Ability, Kind, Suite } from '../kinds/kind.ts';

/** The part of a source that decides on the plan. */
export interface Offer {
  /** True, or the reason why it lacks this one. */
  readonly abilities: Readonly<Record<Ability, true | string>>;
  readonly budget: Budget;
}

const needed: Readonly<Record<Ability, string>> = {
  concurrency: 'two requests at once',
  kills: 'a process that may be killed',
  connections: 'connections that may break',
  background: 'running jobs and timers',
  deployments: 'a fresh deployment',
};

/** Selects the kinds and the cases of one experiment. A run and its forecast both ask it. */
export class Planner {
  readonly #offer: Offer;
  readonly #selection: CaseSelection | undefined;
  readonly #log: Pick<CaseLog, 'leaveOut'> | undefined;
  readonly #used: Map<string, number>;

  /**
   * @param log gets the kinds and the cases that are left out
   * @param used the cases so far of each quota that entries share
   */
  constructor(
    offer: Offer,
    selection?: CaseSelection,
    log?: Pick<CaseLog, 'leaveOut'>,
    used = new Map<string, number>(),
  ) {
    this.#used = used;
    this.#offer = offer;
    this.#selection = selection;
    this.#log = log;
  }

  /** The kinds of these suites whose needs are met. */
  kindsOf<One extends Pick<Kind, 'name' | 'noun' | 'suites' | 'needs'>>(all: readonly One[], suites: readonly Suite[]) {
    const { abilities } = this.#offer;
    return all.filter(({ name: kind, noun, suites: own, needs }) => {
      if (!own.some((suite) => suites.includes(suite))) return false;
      const lacks = needs.find((one) => abilities[one] !== true);
      if (lacks)
        this.#log?.leaveOut(noun, `each case needs ${needed[lacks]}, and ${abilities[lacks]}`, { kind, lacks });
      return lacks === undefined;
    });
  }

  /** Names all cases of one entry, and keeps those that run. */
  select<One extends { readonly spec: CaseSpec }>(all: readonly One[], endpoint?: string) {
    const selection = this.#selection;
    const specs = all.map(({ spec }): CaseSpec => ({ ...spec, ...(this.#offer.budget.isBrief && spec.whenBrief) }));
    const named = identitiesOf(specs, endpoint).map((identity, place) => {
      const spec = specs[place]!;
      const link = spec.point && { link: { from: spec.point.caller, to: spec.point.dependency } };
      const result: CaseResult = { ...identity, outcome: 'skipped', ...link };
      return { ...all[place]!, spec, result };
    });
    if (selection === 'all') return named;
    if (selection === 'none') return [];
    if (typeof selection === 'object')
      return named.filter(({ result }) => [result.id, result.name].includes(selection.only));
    const distinct = specs.filter(({ isEquivalent }) => !isEquivalent);
    const chosen = groupsOf(distinct, ({ quota }) => quota?.of ?? '').flatMap((same) => this.#withinQuota(same));
    return named.filter(({ spec }) => spec.isAlways || chosen.includes(spec));
  }

  #withinQuota(specs: NonEmpty<CaseSpec>): readonly CaseSpec[] {
    const { of = '', most = specs.length, why, isForRun } = specs[0].quota ?? {};
    const used = this.#used.get(of) ?? 0;
    const chosen = specs.toSorted((one, other) => one.rank - other.rank).slice(0, most - used);
    if (isForRun) this.#used.set(of, used + chosen.length);
    if (why !== undefined && chosen.length < specs.length)
      this.#log?.leaveOut(`${specs.length - chosen.length} of the ${specs.length} ${of}`, why);
    return chosen;
  }
}
