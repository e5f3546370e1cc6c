import { traitsOf } from '@qflow/protocols';
import type { Excuse, Graded } from '../cases/violation.ts';
import { isNumber } from '../instruments/effects/amounts.ts';
import {
  compare,
  factOf,
  type LinePair,
  lineOf,
  linesIn,
  mismatchOf,
  pairsIn,
  pathsIn,
  storedIn,
} from '../instruments/effects/compare.ts';
import { type Fact, STEP } from '../instruments/effects/facts.ts';
import type { Line } from '../instruments/effects/masks.ts';
import { isListed } from '../instruments/effects/names.ts';
import { isSent, isWrittenBy, type Roles } from '../instruments/effects/roles.ts';
import type { Call } from '../instruments/trace/call.ts';

/** The runs without a fault that a grader goes by. */
export interface Grounds {
  readonly after: 'race' | 'fault';
  /** The lines of the outcomes that the case may have. */
  readonly outcomes: readonly (readonly Line[])[];
  /** The lines of other runs without a fault. Their tables belong to no error path. */
  readonly others?: readonly Line[];
  /** The changes with which a refused request logs its attempt. */
  readonly ofRefusal?: readonly LinePair[];
  /** Of the entry without a fault. */
  readonly calls?: readonly Call[];
}

export type GraderFor = (grounds: Grounds) => Grader;

/** One row, call or read that differs, as an excuse sees it. */
export interface Difference extends Grounds {
  readonly pair: LinePair;
  readonly fact: Fact;
  readonly paths: readonly string[];
  /** The whole effect of the case. */
  readonly found: readonly Line[];
  /** A run without a fault writes its table. */
  readonly isKnown: boolean;
  /** It is stored or sent, and no number that a race has got wrong. */
  readonly mayBeHarmless: boolean;
  readonly isInCache: boolean;
  /** The entry stores more than sessions and copies, or it is a GET, whose data is its response. */
  readonly hasOtherData: boolean;
}

const isStep = (text = ''): boolean => text.startsWith(STEP);

export const shareTable = (one: Fact, other: Fact): boolean =>
  one.subject === other.subject && one.store?.service === other.store?.service;

/**
 * Compares two effects, and sorts their differences into those with an excuse and those without.
 *
 * After a fault, a run lacks a row of `payments` and has one more of `error_log`. No run without a fault writes `error_log`, so that
 * row has the excuse `error-path`. The payment has none.
 */
export class Grader {
  readonly #grounds: Grounds;
  readonly #roles: Roles;
  readonly #excuseOf: (difference: Difference) => Excuse | undefined;
  readonly #sound: readonly Line[];
  readonly #known: readonly Line[];
  readonly #hasData: boolean;

  constructor(grounds: Grounds, roles: Roles, excuseOf: (difference: Difference) => Excuse | undefined) {
    this.#grounds = grounds;
    this.#roles = roles;
    this.#excuseOf = excuseOf;
    this.#sound = grounds.outcomes.flat();
    this.#known = [...this.#sound, ...(grounds.others ?? [])];
    this.#hasData = storedIn(this.#sound).some((line) => !this.isCopy(line) && !line.isSession && !line.isLogged);
  }

  grade(expected: readonly Line[], found: readonly Line[]): Graded {
    const graded = pairsIn(compare(this.#standing(expected), this.#standing(found)))
      .filter((pair) => !this.#comesAndGoes(pair))
      .map((pair) => {
        const isInsistedOn = this.isInsistedOn(lineOf(pair), pathsIn(pair));
        return { pair, excuse: isInsistedOn ? undefined : this.#excuseOf(this.#differenceOf(pair, found)) };
      });
    return {
      ...mismatchOf(graded.flatMap(({ pair, excuse }) => (excuse === undefined ? [pair] : []))),
      minor: graded.flatMap(({ pair, excuse }) => (excuse === undefined ? [] : { pair, excuse })),
    };
  }

  matches(expected: readonly Line[], found: readonly Line[]): boolean {
    return linesIn(this.grade(expected, found)).length === 0;
  }

  /** Whether `compare` forbids every excuse for this line. */
  readonly isInsistedOn = ({ fact, fields }: Line, paths: readonly string[] = [...fields.keys()]): boolean =>
    ['', ...paths].some((path) => isListed(this.#roles.compared ?? [], fact, path));

  /** A mail by its protocol, or a call that `messages` lists. */
  readonly isMessage = (line: Line): boolean =>
    isSent(line.fact) &&
    (traitsOf(line.fact.store!.protocol).carriesMail || isListed(this.#roles.messages ?? [], line.fact)) &&
    !this.isInsistedOn(line);

  readonly isCopy = ({ fact }: Line): boolean => fact.expires !== undefined || this.#isInCache(fact);

  /** A charge that an error path has refunded no longer counts, even if a retry gets it back by its key. */
  #standing(lines: readonly Line[]): readonly Line[] {
    return lines.filter(
      ({ fact }) => fact.undoneBy === undefined || this.#isKnown({ ...fact, subject: fact.undoneBy }),
    );
  }

  /** A key may expire at any moment, and a timer or a start writes tables of its own. */
  #comesAndGoes(pair: LinePair): boolean {
    const fact = factOf(pair);
    if (this.isInsistedOn(lineOf(pair))) return false;
    if (fact.expires !== undefined && pair.includes(undefined)) return this.#hasData;
    const isOfRequest = (): boolean => this.#roles.writes?.some((call) => isWrittenBy(fact, call)) ?? true;
    return !this.#isKnown(fact) && (fact.store === undefined || !isOfRequest());
  }

  #differenceOf(pair: LinePair, found: readonly Line[]): Difference {
    const fact = factOf(pair);
    const paths = pathsIn(pair);
    const isPureQuery = this.#roles.isOfQuery === true && this.#sound.every((line) => line.fact.kind !== 'removed');
    return {
      ...this.#grounds,
      pair,
      fact,
      paths,
      found,
      isKnown: this.#isKnown(fact),
      mayBeHarmless:
        fact.store !== undefined && (this.#grounds.after === 'fault' || !this.#hasWrongNumber(pair, paths)),
      isInCache: this.#isInCache(fact),
      hasOtherData: this.#hasData || isPureQuery,
    };
  }

  /** A number that no outcome has, in a row that was there, or in one that both requests share. */
  #hasWrongNumber([expected, found]: LinePair, paths: readonly string[]): boolean {
    if (this.#sound.some(({ text }) => text === found?.text)) return false;
    const textsOf = (path: string) => [expected?.fields.get(path), found?.fields.get(path)];
    if (paths.some((path) => textsOf(path).some(isStep))) return true;
    // A log has a row for each request.
    const isShared = this.#grounds.outcomes.every(
      (lines) => lines.filter(({ name }) => name === found?.name).length <= 1,
    );
    return isShared && paths.some((path) => textsOf(path).every(isNumber));
  }

  #isKnown(fact: Fact): boolean {
    return this.#known.some((line) => shareTable(line.fact, fact));
  }

  #isInCache({ store }: Fact): boolean {
    return store !== undefined && traitsOf(store.protocol).usuallyCaches && this.#roles.hasDatabase === true;
  }
}
