import type { ExperimentResult, FaultRecord, SeriesPart } from '@qflow/core';
import { sumBy } from 'es-toolkit/math';
import { expect, test } from 'vitest';
import { summary } from '../console/summary.ts';
import { markdown } from '../formats/markdown.ts';
import { runWith } from '../testing/runs.ts';
import { recommendationsOf } from './recommendations.ts';

const [base] = runWith({}).nodeFailure.details;
const proved = { proved: true };

const killed = (nodes: string[], fromSecond: number, toSecond: number): FaultRecord => ({
  fault: 'crash',
  wording: { nodes: 'killed' },
  description: 'SIGKILL',
  nodes,
  asked: {},
  effective: {},
  injectedAtMs: fromSecond * 1_000,
  healedAtMs: toSecond * 1_000,
  proof: proved,
  healed: proved,
});
const onLinks = (...span: Parameters<typeof killed>): FaultRecord => ({
  ...killed(...span),
  wording: { cluster: 'network cut' },
});
const all = ['n1', 'n2', 'n3'];

/** Each node gets five reads and five writes a second. `.` serves all, `x` none, `r` the reads alone. */
function passed(faults: FaultRecord[], nodes: Record<string, string>, tolerance = 1): ExperimentResult {
  const lines = Object.values(nodes);
  const seconds = [...lines[0]!].map((_, second) => second);
  const served = (some: string[], second: number, signs: string) =>
    sumBy(some, (line) => (signs.includes(line[second]!) ? 5 : 0));
  const servedAt = (some: string[], second: number) => served(some, second, '.r') + served(some, second, '.');
  const part = (by: SeriesPart['by'], name: string, due: number, counts: number[]): SeriesPart => ({
    by,
    name,
    served: counts,
    unserved: counts.map((count) => due - count),
    p99: counts.map((count) => (count === 0 ? null : 20)),
  });
  const due = 10 * lines.length;
  const series = seconds.map((second) => {
    const ok = servedAt(lines, second);
    return { atMs: second * 1_000, ok, fail: due - ok, info: 0, p50: null, p99: null };
  });
  const byNode = Object.entries(nodes).map(([name, line]) =>
    part(
      'node',
      name,
      10,
      seconds.map((second) => servedAt([line], second)),
    ),
  );
  const byOperation = Object.entries({ read: '.r', write: '.' }).map(([name, signs]) =>
    part(
      'operation',
      name,
      due / 2,
      seconds.map((second) => served(lines, second, signs)),
    ),
  );
  const value = sumBy(series, ({ ok }) => ok) / (due * seconds.length);
  return {
    ...base!,
    id: 'nodes/x',
    cases: undefined,
    faults,
    clusterSize: lines.length,
    liveness: { needed: lines.length - tolerance } as ExperimentResult['liveness'],
    metrics: { availability: { ...base!.metrics.availability!, value } },
    series,
    seriesParts: [...(lines.length > 1 ? byNode : []), ...byOperation],
  };
}

const alike = (line: string) => ({ n1: line, n2: line, n3: line });
const adviceFor = (detail: ExperimentResult) => recommendationsOf(detail).map(({ what }) => what);
const atFaultyNode = passed([killed(['n1'], 1, 7)], { ...alike('........'), n1: '.xxxxxx.' });

test('failures at the faulty node alone call for a retry elsewhere', () => {
  expect(recommendationsOf(atFaultyNode)).toEqual([
    {
      experiment: 'nodes/x',
      what: expect.stringContaining('retry at another node'),
      because:
        'availability was 75 %, and 60 requests failed at the faulty nodes, under faults that the system tolerates',
    },
  ]);
});

test('failures at all nodes under a tolerated fault point to the failover first', () => {
  expect(adviceFor(passed([onLinks(['n1'], 1, 5)], alike('.xxxx.....')))).toEqual([
    expect.stringMatching(/election and heartbeat timeouts.*promises\.failover/),
    expect.stringContaining('retry at another node'),
  ]);
});

test.each([
  ['two of three nodes are killed', [killed(['n1', 'n2'], 1, 5)], '.xxxx...'],
  ['two faults overlap', [killed(['n1'], 1, 5), killed(['n2'], 1.5, 5)], '.xxxx...'],
  ['a partition lets only reads through', [onLinks(all, 1, 5)], '.rrrr...'],
])('the time in which %s is not blamed', (_, faults, line) => {
  expect(adviceFor(passed(faults, alike(line)))).toEqual([]);
});

test('writes that waited for the end of a partition show no quorum', () => {
  const detail = passed([onLinks(all, 1, 5)], { ...alike('.xxxx...'), n1: '.xx.x...' });
  const seriesParts = detail.seriesParts!.map((part) => ({ ...part, p99: part.p99.map((ms) => ms && 2_000) }));

  expect(adviceFor({ ...detail, seriesParts })).toEqual([]);
});

test('failures after the return of a quorum point to the reconnection', () => {
  expect(recommendationsOf(passed([onLinks(all, 1, 3)], alike('.xxxxx....')))).toMatchObject([
    { what: expect.stringMatching(/back-off.*promises\.within/), because: expect.stringContaining(' 90 requests ') },
  ]);
});

test('a fault on all links that lets writes through is no loss of the quorum', () => {
  expect(adviceFor(passed([onLinks(all, 1, 7)], alike('.x.xx.x.')))).toEqual([expect.stringContaining('degraded')]);
});

test('a single server is blamed only for the time after its restart', () => {
  const adviceAfter = (server: string) => adviceFor(passed([killed(['server'], 1, 5)], { server }, 0));

  expect(adviceAfter('.x.xx...')).toEqual([]);
  expect(adviceAfter('.xxxxxx.')).toEqual([expect.stringContaining('promises.within')]);
});

test('the tolerance of the servers does not cover their database', () => {
  expect(adviceFor(passed([killed(['db'], 1, 5)], alike('.xxxx...')))).toEqual([]);
});

test('90 % are enough, and a failure has the advice of its checks', () => {
  expect(adviceFor(passed([killed(['n1'], 0, 3)], { ...alike('..........'), n1: 'xxx.......' }))).toEqual([]);
  expect(adviceFor({ ...atFaultyNode, verdict: 'fail' })).toEqual([]);
});

test('the console and the Markdown report show the recommendation of a pass', () => {
  const result = runWith(atFaultyNode);

  expect(summary(result, { width: undefined, colors: false })).toMatch(/Recommendations\n +nodes\/x: .* retry at/);
  expect(markdown.render(result, [])[0]!.content).toMatch(/## Recommendations\n\n- .*nodes\/x.* retry at.*75 %/);
});
