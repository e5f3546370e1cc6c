import type { Probe } from '@qflow/core';
import * as z from 'zod';
import { type Endpoint, get } from './endpoint.ts';
import { selectorsOf } from './promql-selectors.ts';

const sample = z.tuple([z.number(), z.string()]).transform(([, value]) => value);
const responseSchema = z.object({
  status: z.string(),
  error: z.string().optional(),
  warnings: z.array(z.string()).nullish(),
  data: z.unknown().optional(),
});
const series = z.object({ metric: z.object({ __name__: z.string().optional() }).optional(), value: sample });
const seriesSchema = z.union([
  z.object({ resultType: z.literal('scalar'), result: sample }).transform(({ result }) => [{ value: result }]),
  z.object({ resultType: z.literal('vector'), result: z.array(series) }).transform(({ result }) => result),
]);
/** Prometheus 2.48 to 2.52 put remarks on a query's style among the warnings. They say nothing about the data. */
const REMARK = 'PromQL info:';
const MOST_NAMES = 50;

/** The one number of an instant query. It throws for no series, several series, NaN, stale samples and a partial answer. */
export const prometheusProbe =
  (server: Endpoint, query: string, maxAgeMs: number): Probe =>
  async () => {
    const [values, staleness] = await Promise.all([
      instantQuery(server, query),
      // An error of the user's own query says more, and comes first.
      whyStale(server, query, maxAgeMs).catch(({ message }: Error) => `the age of the samples is unknown: ${message}`),
    ]);
    const value = values[0]?.value;
    if (value === undefined) throw new Error('the query returned no series');
    if (values.length > 1)
      throw new Error(`the query returned ${values.length} series; wrap it in max(), min() or sum()`);
    if (!Number.isFinite(Number(value))) throw new Error(`the query returned ${value}`);
    if (staleness !== null) throw new Error(staleness);
    return Number(value);
  };

/**
 * A result carries the time of its evaluation, and `rate(x[5m])` has a value for minutes after the last scrape. So each
 * selector is queried for the age of its newest sample, by the server's own clock.
 */
async function whyStale(server: Endpoint, query: string, maxAgeMs: number): Promise<string | null> {
  const { selectors, allowsAbsence } = selectorsOf(query);
  const ages = await Promise.all(
    selectors.map(async (selector) => ({ selector, seconds: await ageOf(server, selector) })),
  );
  const mayBeAbsent = allowsAbsence && ages.some(({ seconds }) => seconds !== null);
  for (const { selector, seconds } of ages) {
    if (seconds === null && !mayBeAbsent) return `${selector} is stale or absent: it has no current sample`;
    if (seconds !== null && seconds * 1_000 > maxAgeMs) {
      return `${selector} is stale: its newest sample is ${seconds.toFixed(1)} s old, and maxAge is ${maxAgeMs / 1_000} s`;
    }
  }
  return null;
}

/** Seconds since the newest sample, or null. `timestamp` drops the name, and fails on series that differ only in that. */
async function ageOf(server: Endpoint, selector: string): Promise<number | null> {
  const named = selector.startsWith('{') ? await instantQuery(server, `count by (__name__) (${selector})`) : [];
  if (named.length > MOST_NAMES) throw new Error(`${selector} selects more than ${MOST_NAMES} metric names`);
  const each = named.map(({ metric }) => `{__name__=${JSON.stringify(metric?.__name__ ?? '')},${selector.slice(1)}`);
  const ages = await Promise.all(
    (each.length > 1 ? each : [selector]).map((one) => instantQuery(server, `time() - max(timestamp(${one}))`)),
  );
  const seconds = ages.flat().map(({ value }) => Number(value));
  return seconds.length === 0 ? null : Math.min(...seconds);
}

async function instantQuery(server: Endpoint, query: string): Promise<readonly z.infer<typeof series>[]> {
  const url = new URL(server.url);
  url.pathname = url.pathname.replace(/(\/api\/v1\/query)?\/?$/, '/api/v1/query');
  url.searchParams.set('query', query);
  const { status, body } = await get({ ...server, url });
  const response = responseIn(body);
  if (response === undefined) throw new Error(`${url.host} responded with ${status}, and with no query result`);
  if (response.status !== 'success') throw new Error(`the query failed: ${response.error?.slice(0, 200) ?? status}`);
  const warning = response.warnings?.find((one) => !one.startsWith(REMARK));
  if (warning !== undefined) throw new Error(`the answer may be partial, since it warns: ${warning.slice(0, 200)}`);
  const values = seriesSchema.safeParse(response.data).data;
  if (values === undefined) throw new Error('the query must return a number, not a range, a histogram or a string');
  return values;
}

function responseIn(body: string): z.infer<typeof responseSchema> | undefined {
  try {
    return responseSchema.parse(JSON.parse(body));
  } catch {
    return undefined;
  }
}
