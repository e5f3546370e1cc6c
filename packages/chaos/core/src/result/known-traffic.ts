import type { KnownCoverage } from '../baseline/coverage.ts';
import type { Pairing } from '../baseline/damage.ts';
import { predates, REVISIONS } from '../baseline/revision.ts';
import { type NameMatcher, nameMatcher } from '../baseline/written-names.ts';
import { type EndpointResult, mayStayUntested, type Unit } from './endpoint.ts';

type PathName = Pick<Unit, 'name' | 'id' | 'formerId'>;

/** The knowledge of a baseline file about the endpoints of one run. */
export class KnownTraffic {
  readonly isSame: NameMatcher;
  readonly #known: KnownCoverage;
  readonly #names: readonly string[];
  readonly #isPartial: boolean;
  readonly #renamed: readonly PathName[];

  /** @param isPartial the run tests only as much as its time allows @param paths those of the run, which the file may know by former ids */
  constructor(known: KnownCoverage, names: readonly string[], isPartial: boolean, paths: readonly PathName[] = []) {
    this.isSame = nameMatcher(
      [...(known.tested ?? []), ...known.untested].map(({ endpoint }) => endpoint),
      names,
    );
    this.#known = known;
    this.#names = names;
    this.#isPartial = isPartial;
    this.#renamed = predates(known, REVISIONS.tables) ? paths.filter(({ formerId }) => formerId) : [];
  }

  /** Whether the file is of 0.4.0, which has only ids. */
  get isOld(): boolean {
    return this.predates(REVISIONS.paths);
  }

  /** Whether only later releases than that of the file could see a thing. */
  predates(since: number | undefined): boolean {
    return predates(this.#known, since);
  }

  /** Whether the file is of an earlier release, which could not test a request of this case. */
  couldNotTest({ endpoint, path, partner, partnerPath }: Pairing): boolean {
    const isUntestable = this.isUntestable(endpoint, path) || (partner && this.isUntestable(partner, partnerPath));
    return this.predates(REVISIONS.latest) && isUntestable === true;
  }

  testedPaths(name: string) {
    return this.#known.tested?.flatMap(({ endpoint, paths }) => (this.isSame(endpoint, name) ? paths : [])) ?? [];
  }

  testedPath(name: string, id: string | undefined) {
    const paths = this.testedPaths(name);
    return this.#idsOf(name, id).flatMap((own) => paths.find((one) => one.id === own) ?? [])[0];
  }

  /** Whether it may be without a verdict. */
  excuses(unit: Unit): boolean {
    if (!mayStayUntested(unit)) return false;
    if (this.#known.isUpdated || this.predates(unit.since ?? (unit.isNew && REVISIONS.paths))) return true;
    const entries = [unit.name, unit.formerName ?? []].flat().flatMap((name) => this.#untested(name, unit.id));
    return entries.some(({ cause }) => cause !== 'no-time' || this.#isPartial);
  }

  isUntestable(name: string, id: string | undefined): boolean {
    return this.#untested(name, id).some(({ cause }) => cause !== 'no-time');
  }

  /** Whether a faster machine has only come further than the run that wrote the file. */
  isBeyondItsTime({ endpoint, path }: Pairing, suite: string): boolean {
    // Such a run gives every path its races first.
    const hadOnlyRaces = !this.predates(REVISIONS.plans) && this.testedPath(endpoint, path)?.suites?.join() === 'races';
    const hadNoTime = this.#untested(endpoint, path).some(({ cause }) => cause === 'no-time');
    return this.#isPartial && (hadNoTime || (hadOnlyRaces && suite === 'calls'));
  }

  /** The part of a case that the file has no record of. */
  untestedIn({ endpoint, path, partner, partnerPath }: Pairing, suite: string): 'path' | 'pair' | undefined {
    const own = this.testedPath(endpoint, path);
    if (own === undefined || own.suites?.includes(suite) === false) return 'path';
    if (partner === undefined) return undefined;
    const other = this.testedPath(partner, partnerPath);
    if (partnerPath !== undefined && other === undefined) return 'path';
    const hasMet = (one: typeof other, name: string) => one?.partners?.some((written) => this.isSame(written, name));
    return hasMet(own, partner) || hasMet(other, endpoint) ? undefined : 'pair';
  }

  /** The tested endpoints that no request has reached. An update drops them, unless its recording is broken. */
  gone(isRecordingWhole: boolean): EndpointResult[] {
    if (this.#isPartial) return [];
    return (this.#known.tested ?? [])
      .filter(({ endpoint }) => !this.#names.some((name) => this.isSame(endpoint, name)))
      .map(({ endpoint }) => ({
        name: endpoint,
        requests: 0,
        cases: 0,
        outcome: 'untested',
        cause: 'gone',
        why: 'the baseline file lists it as tested, and the traffic no longer reaches it',
        fix: 'Repair its test. If the endpoint or its test was removed on purpose, run with --update-baseline.',
        ...(this.#known.isUpdated && isRecordingWhole && { isKnown: true }),
      }));
  }

  #untested(name: string, id: string | undefined) {
    const ids = this.#idsOf(name, id);
    return this.#known.untested.filter(({ endpoint, path = id }) => ids.includes(path) && this.isSame(endpoint, name));
  }

  #idsOf(name: string, id: string | undefined): readonly (string | undefined)[] {
    return [id, ...this.#renamed.flatMap((one) => (one.name === name && one.id === id ? one.formerId : []))];
  }
}
