import { groupsOf, type KnownCoverage, KnownTraffic, type NonEmpty } from '@qflow/core';
import { digestOf } from '../../../cases/case-id.ts';
import { getOrInsert } from '../../../instruments/get-or-insert.ts';
import { matchesEndpoint } from '../../../instruments/http/routes.ts';
import type { ForeignKey } from '../../../instruments/state/stores.ts';
import { ACROSS_TESTS, conflictOf } from '../../../plan/conflicts/conflict.ts';
import { Traffic, untestedReasonIn } from '../../../plan/endpoints.ts';
import type { Filter } from '../../../plan/filter.ts';
import { type Exchange, isSuccess } from '../../../plan/model/exchange.ts';
import type { UntestedReason } from '../../../plan/model/untested.ts';
import type { LoginOfTest } from '../../../plan/model/values.ts';
import { Usage } from '../../../plan/noise.ts';
import { type Observed, type Planned, plannedPath, type Untestable } from '../../../plan/observed.ts';
import { nameOfPath, type Path, Paths, pathWith, type Samples } from '../../../plan/paths.ts';
import { riskOf } from '../../../plan/risk.ts';
import { hasSucceeded, type Observation, type Replay, type ReplayLog } from '../observation.ts';
import {
  accessOf,
  byName,
  chooseReplays,
  type Group,
  groupsIn,
  knownIn,
  replaysForLimits,
  replaysForPairs,
} from './replays.ts';

/** An effect that so many GET endpoints have is a habit of every request, such as a row that is made on first use. */
const HABIT = 2;
/** A login of the observed run works only where it needs no stored session, so few are tried. */
const MOST_LOGINS = 3;

export interface TestChoice {
  readonly filter: Filter;
  readonly skip: readonly string[];
  readonly hasRaces: boolean;
  readonly baseline: KnownCoverage | undefined;
  /** The run does not see, or does not test, every endpoint. */
  readonly isPartial: boolean;
  /** All endpoints that the tests have reached, also in those that failed. */
  readonly names: readonly string[];
}

export interface ObservedInTests extends Observed {
  /** The effects of the reads that are no endpoints, since other reads have the same. */
  readonly habits: readonly string[];
  /** Whether several GET endpoints have this effect. */
  isCommonToReads(effect: string): boolean;
}

/** The requests of a project's tests, and the replays that are worth making of them. */
export class TestRequests {
  readonly known: KnownTraffic | undefined;
  readonly #observations: readonly Observation[];
  readonly #byKey: ReadonlyMap<string, Observation>;
  readonly #choice: TestChoice;
  readonly #groups: readonly Group[];
  readonly #replays: ReadonlySet<Observation>;
  readonly #limits: readonly Observation[];
  readonly #usage: Usage;
  readonly #firstChoices: ReadonlySet<Observation>;
  readonly #risks = new Map<Observation, number>();

  constructor(observations: readonly Observation[], choice: TestChoice) {
    const { baseline, names, isPartial, filter, hasRaces } = choice;
    this.known = baseline && new KnownTraffic(baseline, names, isPartial);
    this.#observations = observations;
    this.#byKey = new Map(observations.map((one) => [one.key, one]));
    this.#choice = choice;
    const users = observations.filter(hasSucceeded);
    this.#usage = new Usage(
      groupsOf(users, ({ endpoint, statements }) => `${endpoint} ${statements.digest}`).map(([first]) => ({
        ...first,
        statements: first.statements.all,
      })),
    );

    const sendable = observations.filter(({ endpoint }) => !this.isSkipped(endpoint));
    const wants = (endpoint: string): boolean => filter.wants(endpoint);
    this.#groups = groupsIn(sendable);
    const wanted = this.#groups.filter(([first]) => wants(first.endpoint));
    const isPartner = ([first]: Group): boolean =>
      !wants(first.endpoint) && wanted.some(([other]) => conflictOf(accessOf(first), accessOf(other), ACROSS_TESTS));
    const partners = hasRaces ? this.#groups.filter(isPartner) : [];
    this.#limits = hasRaces ? replaysForLimits(sendable).filter(({ endpoint }) => wants(endpoint)) : [];
    this.#firstChoices = new Set(wanted.flatMap((group) => [group[0], ...knownIn(group, this.known)]));
    this.#replays = new Set([
      ...this.#limits,
      ...wanted.flatMap((group) => [...chooseReplays(group, false), ...knownIn(group, this.known)]),
      ...partners.flatMap((group) => [group[0], ...knownIn(group, this.known)]),
      ...(hasRaces ? replaysForPairs(sendable, wants) : []),
    ]);
  }

  isSkipped(endpoint: string): boolean {
    return matchesEndpoint(this.#choice.skip, endpoint);
  }

  at(key: string): Observation | undefined {
    return this.#byKey.get(key);
  }

  /** The endpoints that have sent a statement. */
  sendersOf(shape: string): readonly string[] {
    return this.#observations.flatMap(({ endpoint, statements }) =>
      statements.all.some((one) => one.shape === shape) ? endpoint : [],
    );
  }

  /** The observation that a replay has repeated. */
  of({ key }: Pick<Exchange, 'key'>): Observation {
    const observation = key === undefined ? undefined : this.#byKey.get(key);
    if (observation === undefined) throw new TypeError(`no test has sent the request ${key}`);
    return observation;
  }

  /** The logins of other requests: first those of its test, then those of its endpoint, and then those that most tests share. */
  loginsBeside({ test, endpoint, login: own }: Observation): readonly LoginOfTest[] {
    const others = this.#observations.filter(
      ({ login = {} }) => Object.keys(login).length > 0 && JSON.stringify(login) !== JSON.stringify(own),
    );
    const nearnessOf = (same: readonly Observation[]): number =>
      2 * Number(same.some((one) => one.test === test)) + Number(same.some((one) => one.endpoint === endpoint));
    return groupsOf(others.sort(byName), ({ login }) => JSON.stringify(login))
      .map((same) => ({
        first: same[0],
        nearness: nearnessOf(same),
        tests: new Set(same.map((one) => one.test)).size,
      }))
      .sort((one, other) => other.nearness - one.nearness || other.tests - one.tests)
      .slice(0, MOST_LOGINS)
      .map(({ first }) => ({ login: first.login!, test: first.test }));
  }

  /** The requests that still lack a replay. @param untested the paths whose cases have given no verdict */
  dueReplays({ replays, untestedReasons }: ReplayLog, untested: readonly Path[]): readonly Observation[] {
    const inTrouble = new Set(untested.flatMap(({ writes }) => writes.map(({ key }) => key)));
    const needsMore = (group: Group): boolean =>
      group.some(({ key }) => inTrouble.has(key)) ||
      (group.some(({ key }) => untestedReasons.has(key)) && !group.some(({ key }) => replays.has(key)));
    const more = this.#groups.filter(needsMore).flatMap((group) => chooseReplays(group, true));
    return [...new Set([...this.#replays, ...more])].filter(
      ({ key }) => !replays.has(key) && !untestedReasons.has(key),
    );
  }

  /** Whether it stands for its group, or the baseline file has its test. Other replays only look for further paths and partners. */
  isFirstChoice(observation: Observation): boolean {
    return this.#firstChoices.has(observation);
  }

  riskOf(observation: Observation): number {
    const request = { ...observation, statements: observation.statements.all };
    return getOrInsert(this.#risks, observation, () => riskOf(request, this.#usage));
  }

  /** The number of paths that the replays still to come will probably add. */
  countUnplanned({ replays, untestedReasons }: ReplayLog, wants: (endpoint: string) => boolean): number {
    const isOpen = ({ key }: Observation): boolean => !replays.has(key) && !untestedReasons.has(key);
    return this.#groups.filter((group) => {
      const { endpoint, statements } = group[0];
      const isDue = wants(endpoint) && this.#choice.filter.causeFor(endpoint, endpoint, false) === 'cut-short';
      return isDue && statements.summary !== '' && group.every(isOpen);
    }).length;
  }

  /** Whether the baseline file has another test for this path, whose replay is still to come. */
  awaitsKnownTest({ endpoint: { name }, id, request }: Path, { replays, untestedReasons }: ReplayLog): boolean {
    const wanted = this.known?.testedPath(name, id)?.request ?? request;
    const isDue = ({ endpoint, key }: Observation): boolean =>
      endpoint === name && !replays.has(key) && !untestedReasons.has(key);
    return wanted !== request && [...this.#replays].some((one) => isDue(one) && digestOf(one.test) === wanted);
  }

  /** Whether no other request of its kind has a replay. */
  isIndispensable(observation: Observation, { replays }: ReplayLog): boolean {
    return this.#groups.some((group) => group.includes(observation) && !group.some(({ key }) => replays.has(key)));
  }

  /** The requests and their effects, as far as they have been replayed. */
  observedWith(replayLog: ReplayLog, foreignKeys: readonly ForeignKey[]): ObservedInTests {
    const { skip } = this.#choice;
    const exchanges = [...replayLog.replays.values()]
      .map((replay) => ({ ...replay, place: this.of(replay).order }))
      .sort((one, other) => byName(this.of(one), this.of(other)));
    const writingReads = exchanges.filter(({ isRead, effect }) => isRead && effect !== undefined);
    const stamping = new Set<Exchange>(writingReads.filter((one) => this.#usage.onlyStamps(one)));
    const habitual = this.#habitualIn(writingReads.filter((one) => !stamping.has(one)));
    const writes = (one: Exchange): boolean =>
      (one as Replay).effect !== undefined && !stamping.has(one) && !habitual.has(one);
    const samples = this.#samples();
    const traffic = new Traffic(
      exchanges.filter(({ gap }) => gap === undefined),
      writes,
      samples.isNeeded,
    );
    const effects = {
      of: (one: Exchange) => (one as Replay).effect!,
    };
    const paths = new Paths(traffic, effects, samples, skip);
    const requests = new Map(
      groupsOf(this.#observations, ({ endpoint }) => endpoint).map((all) => [all[0].endpoint, all]),
    );
    const inTests = groupsOf(exchanges, ({ test }) => test).map((all) =>
      all.sort((one, other) => one.place - other.place),
    );
    return {
      traffic,
      paths,
      sequences: inTests.map((all) => new Traffic(all, writes)),
      limits: this.#limits.flatMap(({ key }) => exchanges.find((one) => one.key === key) ?? []),
      untestable: [...requests.values()].flatMap((all) => this.#untestableIn(all, replayLog, traffic, paths)),
      queries: traffic.queries,
      foreignKeys,
      usage: this.#usage,
      known: this.known,
      habits: [...new Set([...habitual].map(effects.of))],
      isCommonToReads: (effect) =>
        new Set(writingReads.flatMap((one) => (one.effect === effect ? one.endpoint : []))).size >= HABIT,
      plannedOf: (path) => this.#plannedOf(path, requests.get(path.endpoint.name)!, replayLog),
    };
  }

  /** Many GET endpoints may make the same write, such as creating a session. The first few are tested, and the others count as reads. */
  #habitualIn(writingReads: readonly Replay[]): ReadonlySet<Exchange> {
    const habitual: Replay[] = [];
    for (const sameEffect of groupsOf(writingReads, ({ effect }) => effect)) {
      const byEndpoint = groupsOf(sameEffect, ({ endpoint }) => endpoint);
      habitual.push(...byEndpoint.slice(HABIT).flat());
    }
    return new Set(habitual);
  }

  #samples(): Samples {
    const { only } = this.#choice.filter;
    return {
      isNeeded: () => only !== undefined,
      choose: (writes, id) => {
        const { endpoint } = writes[0];
        // Two requests of one path may differ in what a race shows. So the test of the baseline file wins.
        const wanted = this.known?.testedPath(endpoint, id)?.request;
        const requestOf = (write: Exchange): string => digestOf(this.of(write).test);
        const sample = writes.find((write) => requestOf(write) === wanted) ?? writes[0];
        const name = nameOfPath(endpoint, id);
        return { sample, request: requestOf(sample), name, title: name };
      },
    };
  }

  #plannedOf(path: Path, ofEndpoint: readonly Observation[], { replays }: ReplayLog): Planned {
    const keys = path.writes.map(({ key }) => key);
    // A request without a replay counts for the path of the first one with the same statements.
    const count = groupsOf(ofEndpoint.filter(hasSucceeded), ({ statements }) => statements.digestOfWrites).flatMap(
      (same) => {
        const first = same.toSorted(byName).find(({ key }) => replays.has(key));
        return same.filter(({ key }) => keys.includes(replays.has(key) ? key : first?.key));
      },
    ).length;
    const { isGuessed = false } = path.sample.invocation;
    return {
      isGuessed,
      endpoint: { name: path.endpoint.name, requests: ofEndpoint.length },
      path: plannedPath(path, count),
    };
  }

  /** @param all the requests to one endpoint */
  #untestableIn(
    all: NonEmpty<Observation>,
    replayLog: ReplayLog,
    traffic: Traffic,
    paths: Paths,
  ): readonly Untestable[] {
    const { endpoint: name } = all[0];
    const isSkipped = this.isSkipped(name);
    const untestedReasonOf = ({ key, untestedReason }: Observation): UntestedReason | undefined =>
      untestedReason ?? replayLog.untestedReasons.get(key) ?? replayLog.replays.get(key)?.untestedReason;
    // A test of a wrong address or method, or a refusal before the router, shows no endpoint.
    const counted = all.filter(
      (one) =>
        !one.isRead &&
        one.outcome?.status !== 405 &&
        (one.hasRoute || one.kind !== 'request' || hasSucceeded(one) || isSkipped),
    );
    const planned = {
      endpoint: { name, requests: all.length },
      isGuessed: all.every(({ isGuessed }) => isGuessed),
    };

    if (paths.all.some((path) => path.endpoint.name === name)) {
      const isWithout = (group: Group): boolean =>
        !group.some(({ key }) => replayLog.replays.get(key)?.effect !== undefined);
      return this.#groups
        .filter((group) => counted.includes(group[0]) && group[0].statements.summary !== '' && isWithout(group))
        .flatMap((group): Untestable | [] => {
          const first = group.find(untestedReasonOf);
          if (first === undefined) return [];
          const path = { ...pathWith(first.statements.summary), request: digestOf(first.test), requests: group.length };
          const title = nameOfPath(name, path.id);
          if (paths.all.some((one) => one.title === title)) return [];
          return { isSkipped, title, planned: { ...planned, path }, untestedReason: untestedReasonOf(first) };
        });
    }

    const named = counted.map(untestedReasonOf).find(Boolean);
    if (counted.length === 0 || (traffic.queries.includes(name) && named === undefined)) return [];
    const replays = counted.flatMap(({ key }) => replayLog.replays.get(key) ?? []);
    const statuses = [...new Set(counted.flatMap(({ outcome }) => outcome?.status ?? []))];
    const untestedReason =
      named ??
      (replays.some((one) => one.gap || one.response === 'stream' || isSuccess(one))
        ? untestedReasonIn({ name, exchanges: replays, writes: [] })
        : counted.some(hasSucceeded)
          ? undefined
          : { cause: 'never-succeeded', statuses });
    // Other work may have written while the test waited for that function.
    if (planned.isGuessed && untestedReason?.cause === 'no-change') return [];
    return [{ isSkipped, title: name, planned, untestedReason }];
  }
}
