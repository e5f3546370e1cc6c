import type { CaseSelection } from '@qflow/core';
import { isCaseOf } from '../cases/case-id.ts';
import { isOfPart, isWanted, type Selection } from './selection.ts';

/** An endpoint, and the others whose code its cases run. */
export interface Reach {
  readonly endpoint: string;
  readonly uses: readonly string[];
}

/** For `--since`: the endpoints whose cases run changed code. @param hasChanged whether the requests of an endpoint run some */
export const affectedAmong = (all: readonly Reach[], hasChanged: (endpoint: string) => boolean): ReadonlySet<string> =>
  new Set(all.flatMap(({ endpoint, uses }) => ([endpoint, ...uses].some(hasChanged) ? endpoint : [])));

/** Decides which parts of a plan this experiment runs. */
export class Filter {
  /** The case of `--case`. */
  readonly only: string | undefined;
  readonly #selection: Selection;
  readonly #cases: CaseSelection | undefined;
  readonly #affected: ReadonlySet<string> | undefined;

  /** @param affected absent without `--since` */
  constructor(selection: Selection, cases?: CaseSelection, affected?: ReadonlySet<string>) {
    this.only = typeof cases === 'object' ? cases.only : undefined;
    this.#selection = selection;
    this.#cases = cases;
    this.#affected = affected;
  }

  /** Whether any shard wants this endpoint. @param alias another name by which a pattern may know it */
  wants(endpoint: string, alias = endpoint): boolean {
    if (this.only !== undefined) return true;
    if (this.#cases === 'none' || this.#affected?.has(endpoint) === false) return false;
    return [endpoint, alias].some((name) => isWanted(this.#selection, name));
  }

  /** Whether this shard runs the cases that belong to a path. */
  owns(title: string, endpoint: string): boolean {
    return this.only === undefined ? isOfPart(this.#selection, endpoint) : isCaseOf(title, this.only);
  }

  /** The state of a path before its cases. `cut-short` is that of one which is due. */
  causeFor(title: string, endpoint: string, isSkipped: boolean, alias?: string): 'skip' | 'cut-short' | 'not-selected' {
    if (isSkipped) return 'skip';
    return this.wants(endpoint, alias) && this.owns(title, endpoint) ? 'cut-short' : 'not-selected';
  }
}
