import type { KnownCoverage } from '../baseline/coverage.ts';
import type { Pairing } from '../baseline/damage.ts';
import { type NameMatcher, nameMatcher } from '../baseline/written-names.ts';
import { type EndpointResult, mayStayUntested, type Unit } from './endpoint.ts';

/** The knowledge of a baseline file about the endpoints of one run. */
export class KnownTraffic {
  readonly isSame: NameMatcher;
  readonly #known: KnownCoverage;
  readonly #names: readonly string[];
  readonly #isPartial: boolean;

  /** @param isPartial the run tests only as much as its time allows */
  constructor(known: KnownCoverage, names: readonly string[], isPartial: boolean) {
    this.isSame = nameMatcher(
      [...known.tested, ...known.untested].map(({ endpoint }) => endpoint),
      names,
    );
    this.#known = known;
    this.#names = names;
    this.#isPartial = isPartial;
  }

  testedPaths(name: string) {
    return this.#known.tested.flatMap(({ endpoint, paths }) => (this.isSame(endpoint, name) ? paths : []));
  }

  testedPath(name: string, id: string | undefined) {
    return this.testedPaths(name).find((one) => one.id === id);
  }

  /** Whether it may be without a verdict. */
  excuses(unit: Unit): boolean {
    if (!mayStayUntested(unit)) return false;
    if (this.#known.isUpdated) return true;
    return this.#untested(unit.name, unit.id).some(({ cause }) => cause !== 'no-time' || this.#isPartial);
  }

  /** Whether a faster machine has only come further than the run that wrote the file. */
  isBeyondItsTime({ endpoint, path }: Pairing, suite: string): boolean {
    const hadOnlyRaces = this.testedPath(endpoint, path)?.suites?.join() === 'races';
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
    return this.#known.tested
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
    return this.#known.untested.filter(({ endpoint, path = id }) => path === id && this.isSame(endpoint, name));
  }
}
