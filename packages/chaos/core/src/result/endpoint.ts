import type { History } from '@qflow/checkers';
import * as z from 'zod';
import { caseEvents, valuesOfEvents } from './case.ts';

/** The check that an untested endpoint leaves open. */
export const ENDPOINTS_TESTED = 'endpoints-tested';

/** The check that warns of a broken recording. No update of a baseline file accepts it. */
export const WHOLE_TRAFFIC = 'whole-traffic';

/** One write endpoint of recorded traffic. */
export const endpointSchema = z.strictObject({
  /** Such as `POST /orders/{id}/pay` or `POST /graphql createOrder`. */
  name: z.string(),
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
});

export type EndpointResult = z.infer<typeof endpointSchema>;

export const hasVerdict = ({ outcome }: EndpointResult): boolean => outcome === 'passed' || outcome === 'failed';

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
