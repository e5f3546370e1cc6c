import { expect, test } from 'vitest';
import type { Cluster } from '../../cluster/cluster.ts';
import { matchesLine } from '../../cluster/log-lines.ts';
import { clusterNodesOf } from '../../cluster/services.ts';
import { awaitLogLine, preferring } from './log-trigger.ts';

const nodes = clusterNodesOf({}, 2);

/** n1 has logged the line before the wait, and n2 logs it at `atMs`. */
function wait(atMs: number, injectsAnyway = false) {
  let nowNs = 0;
  const cluster: Parameters<typeof awaitLogLine>[0] = {
    nodes,
    clock: {
      nowNs: () => nowNs,
      async sleep(ms) {
        if (ms > 1_000) await new Promise(() => undefined);
        nowNs += ms * 1e6;
      },
    },
    logs: async ({ index }) =>
      [{ timeNs: index === 0 ? -1 : atMs * 1e6, text: 'saving 3 keys' }].filter(({ timeNs }) => timeNs <= nowNs),
  };
  return awaitLogLine(
    cluster,
    { pattern: 'saving * keys', withinMs: 100, injectsAnyway },
    new AbortController().signal,
  );
}

test('only a line that is logged during the wait counts', async () => {
  expect(await wait(50)).toBe(nodes[1]);
  expect(await wait(500, true)).toBeUndefined();
  await expect(wait(500)).rejects.toThrow('no node logged "saving * keys" within 100 ms');
});

test('a pattern is plain text in its order', () => {
  const patterns = ['[a] (', 'a*b', 'b*a', 'a.', 'b*b'];
  expect(patterns.filter((pattern) => matchesLine(pattern, '[a] (b)'))).toEqual(['[a] (', 'a*b']);
});

test('the node that logged the line is the victim, unless the fault asks for another', () => {
  const cluster = { nodes, tolerance: 0 } as Cluster;
  expect(preferring(nodes[1]!, { role: 'any', count: 1 }, cluster)).toEqual({ names: ['n2'] });
  expect(preferring(nodes[1]!, 'leader', cluster)).toBe('leader');
});
