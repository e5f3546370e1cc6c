import type { History } from '@qflow/checkers';
import * as z from 'zod';
import { caseEvents, valuesOfEvents } from './case.ts';

/** The check that an untested endpoint leaves open. */
export const ENDPOINTS_TESTED = 'endpoints-tested';

/** The check that warns of a broken recording. No update of a baseline file accepts it. */
export const WHOLE_TRAFFIC = 'whole-traffic';

const outcomeFields = {
  /** In the recording. */
  requests: z.number(),
  cases: z.number(),
  outcome: z.enum(['passed', 'failed', 'untested', 'skipped']),
  /** A kind, such as `status-differs`. Of a skipped one: `skip`, `not-selected`, `no-time`, `cut-short`, `no-case` or `no-traffic`. */
  cause: z.string().optional(),
  why: z.string().optional(),
  fix: z.string().optional(),
  /** Of an untested one: the baseline file names it, so it decides nothing. */
  isKnown: z.literal(true).optional(),
  /** 0.4.0 did not test it. */
  isNew: z.literal(true).optional(),
  /** The name that 0.4.0 gave to the endpoint, where that differs. */
  formerName: z.string().optional(),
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
  /** The other requests of its cases. */
  partners: z.array(z.strictObject({ endpoint: z.string(), path: z.string().optional() })).optional(),
});

/** One write endpoint of recorded traffic. It has the worst outcome of its paths. */
export const endpointSchema = z.strictObject({
  /** Such as `POST /orders/{id}/pay` or `POST /graphql createOrder`. */
  name: z.string(),
  ...outcomeFields,
  /** Absent where no request has had an effect, and in results up to 0.4.0. */
  paths: z.array(pathSchema).optional(),
});

export type EndpointResult = z.infer<typeof endpointSchema>;
export type PathResult = z.infer<typeof pathSchema>;

export const hasVerdict = ({ outcome }: Pick<EndpointResult, 'outcome'>): boolean =>
  outcome === 'passed' || outcome === 'failed';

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
  'passed',
  'no-time',
  'cut-short',
  'no-case',
  'skip',
  'not-selected',
  'no-traffic',
];
const rankOf = ({ outcome, cause = '' }: EndpointResult): number =>
  precedence.indexOf(outcome === 'skipped' ? cause : outcome);

/** Each endpoint of a run once, the worst first. Every part of the run lists them all, and tests its own. */
export function endpointsOf(details: readonly WithEndpoints[]): EndpointResult[] {
  const all = details.flatMap(({ endpoints = [] }) => endpoints);
  const byName = new Map<string, EndpointResult>();
  for (const one of all.sort((a, b) => rankOf(a) - rankOf(b) || (a.name < b.name ? -1 : 1))) {
    const known = byName.get(one.name);
    byName.set(one.name, known === undefined ? one : { ...known, cases: known.cases + one.cases });
  }
  return [...byName.values()];
}

/** A part may pass without an endpoint of its own, and the whole may not. */
export function hasTestedNothing(details: readonly WithEndpoints[]): boolean {
  const all = endpointsOf(details);
  return all.length > 0 && !all.some((one) => hasVerdict(one) || one.cause === 'not-selected');
}
