import { traitsOf } from '@qflow/protocols';
import { REPLACED } from '../state/stores.ts';
import { isSameTable } from '../trace/call.ts';
import {
  compare,
  factOf,
  type LinePair,
  lineOf,
  linesIn,
  type Mismatch,
  mismatchOf,
  pairsIn,
  pathsIn,
  storedIn,
} from './compare.ts';
import { type Fact, STEP } from './facts.ts';
import type { Line } from './masks.ts';
import { isListed, isNamedCounter, isNamedMessage, isNamedNote, isNamedQueue, isNamedRecord } from './names.ts';
import { isSent } from './roles.ts';

/** The reason why a difference is a note, and no failure. `findings/ignoring.ts` explains each. */
export type Excuse =
  | 'refusal'
  | 'retry'
  | 'gap'
  | 'savepoint'
  | 'each-process'
  | 'unseen-by-reads'
  | 'expires'
  | 'other-store'
  | 'error-path'
  | 'replaced'
  | 'name';

/** The differences that fail, and beside them those that are notes. */
export interface Graded extends Mismatch {
  readonly minor: readonly { readonly pair: LinePair; readonly excuse: Excuse }[];
}

export const allPairsIn = (graded: Graded): readonly LinePair[] => [
  ...pairsIn(graded),
  ...graded.minor.map(({ pair }) => pair),
];

export interface Grounds {
  readonly after: 'race' | 'fault';
  /** The lines of the outcomes that the case may have. */
  readonly outcomes: readonly (readonly Line[])[];
  /** The lines of other runs without a fault. Their tables belong to no error path. */
  readonly others?: readonly Line[];
  /** The changes with which a refused request counts or logs its attempt. */
  readonly ofRefusal?: readonly LinePair[];
  /** The description's `compare`. */
  readonly compared?: readonly string[];
  /** The application has a store that is no cache. */
  readonly hasDatabase?: boolean;
  /** The entry is a GET that writes. */
  readonly isOfQuery?: boolean;
  /** Whether a request has been seen to write this table. Default: true. */
  readonly isOfRequest?: (fact: Fact) => boolean;
}

const isNumber = (text = ''): boolean => /^-?\d+(\.\d+)?$/.test(text);
const isStep = (text = ''): boolean => text.startsWith(STEP);
const shareTable = (one: Fact, other: Fact): boolean =>
  one.subject === other.subject && one.store?.service === other.store?.service;

/** Whether a successful read among these lines has queried the table of a fact. */
export const isQueried = ({ subject }: Fact, lines: readonly Line[]): boolean =>
  lines.some(({ fact }) => fact.status?.meaning === 'ok' && fact.touches?.some((table) => isSameTable(table, subject)));

/**
 * Compares everything, and grades each difference by its consequence. A difference without an excuse fails.
 *
 * After a fault, a run lacks a row of `payments` and has one more of `error_log`. No run without a fault writes `error_log`, so that
 * row belongs to the error path, and is a note. The payment has no excuse. `#excuseOf` lists the excuses in their order.
 */
export class Grader {
  readonly #grounds: Grounds;
  readonly #sound: readonly Line[];
  readonly #known: readonly Line[];
  readonly #hasData: boolean;
  /** Without other data, a table with the name of a log is the request's data. The data of a GET is its response. */
  readonly #trustsNames: boolean;

  constructor(grounds: Grounds) {
    this.#grounds = grounds;
    this.#sound = grounds.outcomes.flat();
    this.#known = [...this.#sound, ...(grounds.others ?? [])];
    this.#hasData = storedIn(this.#sound).some(
      ({ fact }) => !fact.expires && !this.#isInCache(fact) && !isNamedRecord(fact),
    );
    this.#trustsNames =
      this.#hasData || (grounds.isOfQuery === true && this.#sound.every(({ fact }) => fact.kind !== 'removed'));
  }

  grade(expected: readonly Line[], found: readonly Line[]): Graded {
    const graded = pairsIn(compare(this.#standing(expected), this.#standing(found)))
      .filter((pair) => !this.#comesAndGoes(pair))
      .map((pair) => ({ pair, excuse: this.#excuseOf(pair, found) }));
    return {
      ...mismatchOf(graded.flatMap(({ pair, excuse }) => (excuse === undefined ? [pair] : []))),
      minor: graded.flatMap(({ pair, excuse }) => (excuse === undefined ? [] : { pair, excuse })),
    };
  }

  matches(expected: readonly Line[], found: readonly Line[]): boolean {
    return linesIn(this.grade(expected, found)).length === 0;
  }

  /** Whether `compare` forbids every excuse for this line. */
  isInsistedOn({ fact, fields }: Line, paths: readonly string[] = [...fields.keys()]): boolean {
    return ['', ...paths].some((path) => isListed(this.#grounds.compared ?? [], fact, path));
  }

  /** A mail, a webhook or a query by POST, whose repeat is a note. */
  readonly isMessage = (line: Line): boolean =>
    isSent(line.fact) && isNamedMessage(line.fact) && !this.isInsistedOn(line);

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
    return !this.#isKnown(fact) && (fact.store === undefined || this.#grounds.isOfRequest?.(fact) === false);
  }

  /** The first rule that fits decides. */
  #excuseOf(pair: LinePair, lines: readonly Line[]): Excuse | undefined {
    const fact = factOf(pair);
    const paths = pathsIn(pair);
    if (this.isInsistedOn(lineOf(pair), paths)) return undefined;
    if (fact.store?.service === REPLACED.name) return 'replaced';
    if (!this.#isKnown(fact)) return 'error-path';
    const isOfColumns = fact.kind === 'changed' || fact.kind === 'shared' || !pair.includes(undefined);
    const isNote = isOfColumns && paths.every(isNamedNote);
    const isAfterFault = this.#grounds.after === 'fault';
    if (fact.store === undefined) return isNote && isAfterFault ? 'name' : undefined;
    if (!isAfterFault && this.#hasWrongNumber(pair, paths)) return undefined;
    if (this.#isAlsoOfRefusal(fact, paths)) return 'refusal';
    if (fact.expires !== undefined) return 'expires';
    if (isNote || (this.#trustsNames && isNamedCounter(fact))) return 'name';
    if (this.#isInCache(fact)) return this.#excuseInCache(pair, paths, lines);
    const hasMoved = isAfterFault && paths.some((path) => isStep(pair[1]?.fields.get(path)));
    return !hasMoved && this.#trustsNames && isNamedRecord(fact) ? 'name' : undefined;
  }

  #excuseInCache(pair: LinePair, paths: readonly string[], lines: readonly Line[]): Excuse | undefined {
    const fact = factOf(pair);
    if (isQueried(fact, lines)) return 'unseen-by-reads';
    if (isNamedRecord(fact)) return 'name';
    const isCount = paths.some((path) => pair.some((line) => isStep(line?.fields.get(path))));
    // An old value would stay for good, and a job would never run.
    const isNewCopy = fact.kind === 'added' && !isCount && !isNamedQueue(fact);
    return this.#grounds.after === 'fault' && isNewCopy ? 'other-store' : undefined;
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

  #isAlsoOfRefusal(fact: Fact, paths: readonly string[]): boolean {
    const own = (this.#grounds.ofRefusal ?? []).filter((pair) => shareTable(factOf(pair), fact));
    if (own.length === 0 || isSent(fact)) return false;
    const changed = own.flatMap((pair) => pathsIn(pair));
    // A row with the request's value is its data, even if a refusal leaves one too.
    const isData = [...fact.fields.values()].join().includes('‹');
    return fact.kind === 'added' ? !isData : paths.length > 0 && paths.every((path) => changed.includes(path));
  }

  #isKnown(fact: Fact): boolean {
    return this.#known.some((line) => shareTable(line.fact, fact));
  }

  #isInCache({ store }: Fact): boolean {
    return store !== undefined && traitsOf(store.protocol).usuallyCaches && this.#grounds.hasDatabase === true;
  }
}
