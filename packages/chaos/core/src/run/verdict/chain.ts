/**
 * Sums the finalised blocks of a history up, for the drawing of a fork.
 *
 * All nodes begin on branch 0. Where the nodes of one branch have different blocks at a height, each digest begins a new branch. If n1 and n2
 * agree up to height 17 and differ at 18, n1 has the spans 1–17 on branch 0 and 18–… on branch 1, and n2 goes on with branch 2.
 */
import { type History, isNodeEvent } from '@qflow/checkers';
import { uniqBy } from 'es-toolkit/array';
import type { Cluster } from '../../cluster/cluster.ts';
import { groupsOf } from '../../groups.ts';
import type { Chain } from '../../result/chain.ts';
import type { FaultRecord } from '../../result/result.ts';

/** Undefined without blocks, and where heights begin anew in a later epoch. */
export function chainOf(
  history: History,
  startNs: number,
  faults: readonly FaultRecord[],
  { nodes, byzantine }: Pick<Cluster, 'nodes' | 'byzantine'>,
): Chain | undefined {
  const reportsOf = (kind: string) =>
    history.events
      .filter(isNodeEvent)
      .flatMap(({ event, honest, node, time, value }) =>
        honest && event === kind ? { ...Object(value), node, time } : [],
      );
  const blocks = reportsOf('finalized').filter(
    ({ height, digest }) => Number.isSafeInteger(height) && typeof digest === 'string',
  );
  if (new Set(blocks.map(({ epoch }) => epoch)).size !== 1) return undefined;

  const spans = new Map(nodes.map(({ name }) => [name, [] as Chain['nodes'][number]['spans']]));
  const branchOf = ({ node }: { node: string }): number => spans.get(node)?.at(-1)?.branch ?? 0;
  let branches = 0;
  const ascending = blocks.toSorted((one, other) => one.height - other.height);
  for (const level of groupsOf(ascending, ({ height }) => height)) {
    const onBranches = groupsOf(level, (block) => branchOf(block)).map((onBranch) =>
      groupsOf(onBranch, ({ digest }) => digest),
    );
    for (const versions of onBranches) {
      for (const version of versions) {
        const branch = versions.length > 1 ? ++branches : branchOf(version[0]);
        for (const { node, height, digest } of version) {
          const last = spans.get(node)?.at(-1);
          if (last?.branch === branch) last.to = height;
          else spans.get(node)?.push({ from: height, to: height, branch, digest });
        }
      }
    }
  }

  const heightAt = (atMs: number): number =>
    blocks.reduce((most, { time, height }) => (time - startNs <= atMs * 1e6 ? Math.max(most, height) : most), 0);
  const evidence = reportsOf('accusation').map(({ height, accused, key }) => ({
    height,
    accused: String(accused ?? key),
  }));
  return {
    nodes: [...spans].map(([node, own]) => ({ node, isByzantine: byzantine?.has(node) === true, spans: own })),
    faults: faults.flatMap(({ description, injectedAtMs, healedAtMs }) =>
      injectedAtMs === null ? [] : { description, from: heightAt(injectedAtMs), to: heightAt(healedAtMs ?? Infinity) },
    ),
    evidence: uniqBy(evidence, ({ height, accused }) => `${height} ${accused}`),
  };
}
