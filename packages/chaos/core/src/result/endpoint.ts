import type { History } from '@qflow/checkers';
import * as z from 'zod';
import { groupsOf } from '../groups.ts';
import { caseEvents, valuesOfEvents } from './case.ts';
import { migrateEndpoint } from './migrate.ts';

/** The check that an untested endpoint leaves open. */
export const ENDPOINTS_TESTED = 'endpoints-tested';

/** The check that leaves a run open after a broken recording. No update of a baseline file accepts it. */
export const WHOLE_TRAFFIC = 'whole-traffic';

const outcomeFields = {
  /** In the recording. */
  requests: z.number(),
  cases: z.number(),
  /** `partial`: nothing has failed, but some cases that its calls ask for have not run. */
  outcome: z.enum(['passed', 'partial', 'failed', 'untested', 'skipped']),
  /** A kind, such as `status-differs`. Of a skipped one: `skip`, `not-selected`, `no-time`, `cut-short`, `no-case`, `no-race` or `no-traffic`. */
  cause: z.string().optional(),
  why: z.string().optional(),
  fix: z.string().optional(),
  /** The cases that were due and have not run. Each is the `what` of an entry in `leftOut`, which has the reason. */
  missing: z.array(z.string()).optional(),
  /** Of an untested one: the baseline file names it, so it decides nothing. */
  isKnown: z.literal(true).optional(),
};

/** The requests to one endpoint that have the same effect. */
const pathSchema = z.strictObject({
  /** Follows from the effect. */
  id: z.string(),
  /** Such as `adds lines; raises carts.total`. */
  effect: z.string(),
  /** A short digest of the request that stands for the others. */
  request: z.string(),
  ...outcomeFields,
  /** Only these suites of the run have tested it. */
  suites: z.array(z.string()).optional(),
  /** Present where the time has not sufficed for all its cases. `best`: it has had its best race and its best fault. */
  extent: z.enum(['best', 'some']).optional(),
  /** A digest of its statements. Later runs compare it with their own. */
  statements: z.string().optional(),
  /** The commit of the project, with a digest of its uncommitted changes. Absent outside of git. */
  code: z.string().optional(),
  /** The project's own tests whose requests its cases have sent. */
  tests: z.array(z.string()).optional(),
  /** The other requests of its cases. */
  partners: z.array(z.strictObject({ endpoint: z.string(), path: z.string().optional() })).optional(),
});

/** One write endpoint of recorded traffic. It has the worst outcome of its paths. */
const currentSchema = z.strictObject({
  /** Such as `POST /orders/{id}/pay` or `POST /graphql createOrder`. */
  name: z.string(),
  ...outcomeFields,
  /** Absent where no request has had an effect. */
  paths: z.array(pathSchema).optional(),
});

export const endpointSchema = z.preprocess(migrateEndpoint, currentSchema);

export type EndpointResult = z.infer<typeof endpointSchema>;
export type PathResult = z.infer<typeof pathSchema>;

export const hasVerdict = ({ outcome }: Pick<EndpointResult, 'outcome'>): boolean =>
  outcome === 'passed' || outcome === 'partial' || outcome === 'failed';

/** Whether a case that was due for this path or endpoint has not run. The user's own choice, as by `skip`, makes no case due. */
export const lacksCases = ({ outcome, cause = '', missing, extent }: Partial<PathResult>): boolean =>
  outcome === 'partial' ||
  outcome === 'untested' ||
  missing !== undefined ||
  extent !== undefined ||
  ['no-time', 'cut-short', 'no-race', 'internal-error'].includes(cause);

/** A defect of this tool is no trait of an endpoint, so no baseline file excuses it. */
export const mayStayUntested = ({ cause }: Pick<EndpointResult, 'cause'>): boolean => cause !== 'internal-error';

/** The last event of a name counts. */
export const endpointsIn = (history: History): EndpointResult[] => [
  ...new Map(valuesOfEvents<EndpointResult>(history, caseEvents.endpoint).map((one) => [one.name, one])).values(),
];

type WithEndpoints = { readonly endpoints?: readonly EndpointResult[] | undefined };

const precedence = [
  'failed',
  'untested',
  'partial',
  'passed',
  'no-time',
  'cut-short',
  'no-race',
  'no-case',
  'skip',
  'not-selected',
  'no-traffic',
];
const rankOf = ({ outcome, cause = '' }: EndpointResult | PathResult): number =>
  precedence.indexOf(outcome === 'skipped' ? cause : outcome);

/** The worst of several parts stands for them all. It passes only if none of them lacks a case. */
function standingFor<One extends EndpointResult | PathResult>(worst: One, parts: readonly One[]): One {
  const missing = [...new Set(parts.flatMap((part) => part.missing ?? []))];
  return {
    ...worst,
    cases: parts.reduce((sum, { cases }) => sum + cases, 0),
    ...(worst.outcome === 'passed' && parts.some(lacksCases) && { outcome: 'partial' }),
    ...(missing.length > 0 && { missing }),
  };
}

/** A path that the baseline file allows to be untested leaves the verdict to the others. */
export function endpointFrom(
  { name, requests }: Pick<EndpointResult, 'name' | 'requests'>,
  paths: PathResult[],
): EndpointResult {
  const deciding = paths.filter(({ isKnown }) => !isKnown || !paths.some(hasVerdict));
  const [worst] = deciding.sort((a, b) => rankOf(a) - rankOf(b));
  const { id, effect, request, suites, extent, statements, code, tests, partners, ...verdict } = standingFor(
    worst!,
    paths,
  );
  return { name, ...verdict, requests, paths };
}

/** A path with the name of its endpoint, or an endpoint that has none. */
export type Unit = Omit<EndpointResult, 'paths'> & Partial<PathResult>;

export const unitsOf = (endpoint: EndpointResult): readonly Unit[] =>
  endpoint.paths?.map((path) => ({ ...path, name: endpoint.name })) ?? [endpoint];

/** The reason why these endpoints leave a run inconclusive. */
export function whyUntested(endpoints: readonly EndpointResult[], source = 'traffic'): string | undefined {
  const units = endpoints.flatMap(unitsOf);
  const open = units.filter(({ outcome, isKnown }) => outcome === 'untested' && !isKnown);
  const broken = units.find((one) => !mayStayUntested(one));
  if (broken !== undefined) return `${broken.name} is untested after an ${broken.why}`;
  const gone = open.filter(({ cause }) => cause === 'gone');
  const [first, ...others] = gone.length > 0 ? gone : open;
  if (first === undefined) return undefined;
  const isOneOfMany = endpoints.some(({ name, paths = [] }) => name === first.name && paths.length > 1);
  const subject = `${isOneOfMany ? 'a path of ' : ''}${first.name}${others.length > 0 ? ` and ${others.length} more are` : ' is'}`;
  return gone.length > 0
    ? `${subject} tested in the baseline file, and gone from the ${source}`
    : `${subject} untested; fix the cause, or accept it by ${source === 'commands' ? '' : `"${source}.skip" or `}--update-baseline`;
}

/** The worst of those with one key, with the cases of all. */
function worstOfEach<One extends EndpointResult | PathResult>(all: readonly One[], keyOf: (one: One) => string): One[] {
  const sorted = all.toSorted((a, b) => rankOf(a) - rankOf(b) || (keyOf(a) < keyOf(b) ? -1 : 1));
  return groupsOf(sorted, keyOf).map((same) => standingFor(same[0], same));
}

/** Each endpoint of a run once, the worst first. Every part of the run lists them all, and tests its own. */
export function endpointsOf(details: readonly WithEndpoints[]): EndpointResult[] {
  const all = details.flatMap(({ endpoints = [] }) => endpoints);
  return worstOfEach(all, ({ name }) => name).map((one) => {
    const paths = all.flatMap(({ name, paths: own = [] }) => (name === one.name ? own : []));
    return one.paths === undefined ? one : { ...one, paths: worstOfEach(paths, ({ id }) => id) };
  });
}

/** A part may pass without an endpoint of its own, and the whole may not. */
export function hasTestedNothing(details: readonly WithEndpoints[]): boolean {
  const all = endpointsOf(details);
  return all.length > 0 && !all.flatMap(unitsOf).some((one) => hasVerdict(one) || one.cause === 'not-selected');
}
