import type { Filter } from './filter.ts';
import type { UntestedReason } from './model/untested.ts';
import type { Observed, Planned } from './observed.ts';
import { type Partners, partnersIn } from './partners.ts';
import type { Path } from './paths.ts';

/** A line of the result, before any case. */
export interface Row {
  readonly title: string;
  readonly planned: Planned;
  readonly cause: ReturnType<Filter['causeFor']>;
  readonly path?: Path;
  readonly untestedReason?: UntestedReason | undefined;
}

export interface Plan extends Partners {
  readonly rows: readonly Row[];
  /** The paths that get their own cases, in their order. */
  readonly paths: readonly Path[];
}

/** Chooses the paths to test, the request that stands for each, and their partners. Pure, and the same for every source. */
export function planOf(observed: Observed, filter: Filter): Plan {
  const ofPaths = observed.paths.all.map((path): Row => {
    const { title, sample } = path;
    const cause = filter.causeFor(title, sample.endpoint, observed.paths.isSkipped(sample));
    return { title, planned: observed.plannedOf(path), cause, path };
  });
  const others = observed.untestable.map(({ title, planned, isSkipped, untestedReason }): Row => {
    return { title, planned, cause: filter.causeFor(title, planned.endpoint.name, isSkipped), untestedReason };
  });
  const paths = ofPaths.flatMap(({ cause, path }) => (cause === 'cut-short' ? path! : []));
  return { rows: [...others, ...ofPaths], paths, ...partnersIn(observed, paths, filter) };
}
