import { type ChaosTestResults, counted, wasInjected } from '@qflow/core';
import { untestedIn } from '../../analysis/untested.ts';
import { isOfEndpoints } from '../../cases/overview.ts';
import { detailsOf, partsLeftOut, suiteOf } from '../../details.ts';
import { type Markup, markup } from '../../markup.ts';
import { firstOf } from '../../story/wording.ts';

/** The audit record names them all. */
const MOST_NAMES = 6;

/** The gaps of a run, each with its reason. The grid beside it shows the experiments that were run. */
export function notTested(result: ChaosTestResults): Markup {
  const { never, notNow } = untestedIn(result, []);
  const partial = detailsOf(result).flatMap(({ id, isPartial, cases = [] }) =>
    isPartial
      ? { subjects: [`the rest of ${id}`], reason: `only ${counted(cases.filter(wasInjected).length, 'case')} ran` }
      : [],
  );
  // Tests and traffic have no experiments to miss, and the kinds of case that they never have are no news.
  const parts = partsLeftOut(result).flatMap(({ what, why, lacks }) =>
    lacks ? [] : { subjects: [what], reason: why },
  );
  const gaps = isOfEndpoints(result) ? parts : [...partial, ...never, ...notNow];
  if (gaps.length === 0) return markup``;
  const suites = detailsOf(result).map(suiteOf);
  const isNear = (id: string): number => Number(suites.includes(suiteOf({ id })));
  return markup`<section class="card"><h2>Not tested</h2>
<ul>${gaps.map(
    ({ subjects, reason }) =>
      markup`<li>${firstOf(
        subjects.toSorted((one, other) => isNear(other) - isNear(one)),
        MOST_NAMES,
      )} <span class="quiet">– ${reason}</span></li>\n`,
  )}</ul></section>`;
}
