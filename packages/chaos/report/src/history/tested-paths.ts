import {
  type ChaosTestResults,
  counted,
  type ExperimentResult,
  hasVerdict,
  lacksCases,
  type PathResult,
  type TestedPath,
} from '@qflow/core';
import { uniqBy } from 'es-toolkit/array';
import { endpointsOfFindings } from '../cases/endpoints.ts';
import { testedEndpointsOf } from '../cases/overview.ts';
import { detailsOf } from '../details.ts';
import { firstOf } from '../story/wording.ts';

const MOST_NAMED = 3;

function extentOf(path: PathResult): TestedPath['extent'] {
  if (hasVerdict(path)) return path.extent ?? (lacksCases(path) ? 'some' : 'all');
  if (path.cause === 'no-case' || path.cause === 'no-race') return path.extent ?? 'all';
  return path.outcome === 'skipped' && path.cases > 0 ? 'some' : 'none';
}

/** The part of a result that lets a later run go on where this one has ended. */
export function testedPathsOf({ endpoints = [], checks }: ExperimentResult): TestedPath[] {
  const failing = endpointsOfFindings(checks);
  const begun = endpoints.filter(({ paths = [] }) => paths.some((path) => extentOf(path) !== 'none'));
  return begun.flatMap(({ name, paths = [], cause }) =>
    paths.flatMap((path): TestedPath | [] => {
      const { id, statements, code } = path;
      if (statements === undefined || cause === 'not-selected') return [];
      const hasFailed = path.outcome === 'failed' && failing.includes(name);
      return { endpoint: name, id, statements, code, extent: extentOf(path), ...(hasFailed && { hasFailed }) };
    }),
  );
}

/** Sentences on the endpoints that this run has not tested in full, and earlier ones have. */
export function earlierCoverageOf(result: ChaosTestResults): readonly string[] {
  const today = testedEndpointsOf(result);
  const failingToday = endpointsOfFindings(detailsOf(result).flatMap(({ checks }) => checks));
  const all = uniqBy(
    detailsOf(result).flatMap(({ earlier = [] }) => earlier),
    ({ name }) => name,
  ).filter(({ name }) => !today.includes(name) && !failingToday.includes(name));
  const tested = all.filter(({ outcome }) => outcome === 'tested');
  const failed = all.flatMap(({ name, outcome }) => (outcome === 'failed' ? name : []));

  const sentences: string[] = [];
  if (tested.length > 0) {
    const day = tested.map(({ at }) => at.slice(0, 'YYYY-MM-DD'.length)).sort()[0];
    const outdated = tested.filter(({ isOfOtherCode }) => isOfOtherCode).length;
    const ofCode = outdated > 0 ? `, ${outdated} of them on other code` : '';
    sentences.push(`Earlier runs since ${day} have tested ${counted(tested.length, 'more endpoint')}${ofCode}.`);
  }
  if (failed.length > 0)
    sentences.push(`Failed in an earlier run, and not tested again: ${firstOf(failed, MOST_NAMED)}.`);
  return sentences;
}
