import type { Filter } from './filter.ts';
import type { UntestedReason } from './model/untested.ts';
import type { Observed, Planned } from './observed.ts';
import { type Partners, partnersIn } from './partners.ts';
import type { Path } from './paths.ts';

// The plan decides what is worth testing. It is pure: it sends no request, and `--try` prints it.
//
// Suppose that a source has shown 40 requests to `POST /orders`, of which 30 add an order, and 10 also use up a coupon. These are two paths,
// and one request stands for each (`paths.ts`). Each path gets partners to race with (`partners.ts`, `conflicts/`). `jobs.ts` then lists the
// work that is still due. `model/` describes requests and their rows, in the same way for every source.

/** A line of the result, before any case. */
export interface PlanRow {
  readonly title: string;
  readonly planned: Planned;
  readonly cause: ReturnType<Filter['causeFor']>;
  readonly path?: Path;
  readonly untestedReason?: UntestedReason | undefined;
}

export interface Plan extends Partners {
  readonly rows: readonly PlanRow[];
  /** The paths that get their own cases, in their order. */
  readonly paths: readonly Path[];
}

/** Chooses the paths to test, the request that stands for each, and their partners. Pure, and the same for every source. */
export function planOf(observed: Observed, filter: Filter): Plan {
  const ofPaths = observed.paths.all.map((path): PlanRow => {
    const { title, sample } = path;
    const cause = filter.causeFor(title, sample.endpoint, observed.paths.isSkipped(sample));
    return { title, planned: observed.plannedOf(path), cause, path };
  });
  const others = observed.untestable.map(({ title, planned, isSkipped, untestedReason }): PlanRow => {
    return { title, planned, cause: filter.causeFor(title, planned.endpoint.name, isSkipped), untestedReason };
  });
  const paths = ofPaths.flatMap(({ cause, path }) => (cause === 'cut-short' && path ? path : []));
  return { rows: [...others, ...ofPaths], paths, ...partnersIn(observed, paths, filter) };
}
