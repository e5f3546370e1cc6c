import {
  type ChaosTestResults,
  hasVerdict,
  type KnownCoverage,
  KnownTraffic,
  mayStayUntested,
  namesBehind,
  type Unit,
  unitsOf,
} from '@qflow/core';
import { detailsOf } from '@qflow/report';
import { type Item, sortedSet } from './document.ts';

type Tested = KnownCoverage['tested'][number];

/** The lists `tested` and `untested` after a run. Undefined where it has recorded no traffic. */
export function coverageAfter(before: KnownCoverage, result: ChaosTestResults) {
  const names = result.endpoints?.flatMap(({ name, requests }) => (requests > 0 ? name : [])) ?? [];
  if (names.length === 0) return undefined;
  const known = new KnownTraffic(before, names, false);
  return {
    tested: testedAfter(before, result, known),
    untested: untestedAfter(before, result, known),
  };
}

/** A path that this run lacks stays, since some come and go on unchanged code. */
function testedAfter({ tested }: KnownCoverage, result: ChaosTestResults, known: KnownTraffic): readonly Item[] {
  const runs = detailsOf(result).flatMap(({ id, endpoints = [] }) =>
    endpoints.flatMap(({ name, paths = [] }) =>
      paths
        .filter(hasVerdict)
        .map((path) => ({ name, path, suites: path.suites ?? namesBehind(id).map((one) => one.split('/')[0]!) })),
    ),
  );
  const names = sortedSet(runs.map(({ name }) => name));
  const isDropped = (endpoint: string): boolean =>
    names.some((name) => known.isSame(endpoint, name)) ||
    result.endpoints!.some(({ name, cause, isKnown }) => name === endpoint && cause === 'gone' && isKnown);

  const renewed = names.map((name): Item => {
    const earlier = tested.filter(({ endpoint }) => known.isSame(endpoint, name));
    const paths = new Map<string, Tested['paths'][number]>(
      earlier.flatMap((one) => one.paths.map((path) => [path.id, path])),
    );
    for (const { path, suites } of runs.filter((one) => one.name === name)) {
      const { id, effect, request } = path;
      const old = paths.get(id);
      const met = path.partners?.map(({ endpoint }) => endpoint) ?? [];
      const partners = sortedSet([
        ...met,
        ...(old?.partners ?? []).filter((one) => !met.some((own) => known.isSame(one, own))),
      ]);
      paths.set(id, {
        id,
        effect,
        request,
        suites: sortedSet([...suites, ...(old?.suites ?? [])]),
        ...(partners.length > 0 && { partners }),
      });
    }
    return {
      key: name,
      from: tested.indexOf(earlier[0]!),
      fields: { endpoint: name, paths: sortedSet(paths.keys()).map((id) => paths.get(id)) },
    };
  });
  return [...renewed, ...tested.flatMap(({ endpoint }, from) => (isDropped(endpoint) ? [] : { key: endpoint, from }))];
}

function untestedAfter({ untested }: KnownCoverage, result: ChaosTestResults, known: KnownTraffic): readonly Item[] {
  const isWhole = !detailsOf(result).some(({ endpoints, isPartial }) => endpoints && isPartial);
  const all = result.endpoints!.filter(({ requests }) => requests > 0).flatMap(unitsOf);
  const isOf = ({ endpoint, path }: (typeof untested)[number], { name, id }: Unit): boolean =>
    (path === undefined || path === id) && known.isSame(endpoint, name);
  const open = [
    ...all
      .filter(({ name, id, cause, extent }) => (cause === 'no-time' || extent) && !known.testedPath(name, id))
      .map((unit) => ({ ...unit, cause: 'no-time' })),
    // A failure in one part of the run hides that another could not test it.
    ...detailsOf(result)
      .flatMap(({ endpoints = [] }) => endpoints.flatMap(unitsOf))
      .filter((one) => one.outcome === 'untested' && one.requests > 0 && mayStayUntested(one)),
  ];

  const listed = open.map((unit): Item => {
    const path = all.filter(({ name }) => name === unit.name).length > 1 ? unit.id : undefined;
    const from = untested.findIndex((entry) => isOf(entry, unit));
    const cause = unit.cause === 'no-time' && from >= 0 ? untested[from]!.cause : unit.cause;
    return { key: `${unit.name} ${path ?? ''}`, from, fields: { endpoint: unit.name, path, cause } };
  });
  const kept = untested.flatMap((entry, from) => {
    const own = all.filter((unit) => isOf(entry, unit));
    const isSettled = (unit: Unit): boolean =>
      open.some(({ name, id }) => name === unit.name && id === unit.id) ||
      (hasVerdict(unit) && !unit.extent && (isWhole || entry.cause === 'no-time'));
    return own.length > 0 && own.every(isSettled) ? [] : { key: `${entry.endpoint} ${entry.path ?? ''}`, from };
  });
  return [...kept, ...listed];
}
