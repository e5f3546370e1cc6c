import type { ClusterNode } from '@qflow/core';

/** @throws Error when no node has this name */
export function nodeNamed<Held extends { readonly node: ClusterNode }>(nodes: readonly Held[], name: string): Held {
  const found = nodes.find(({ node }) => node.name === name);
  if (found === undefined) {
    throw new Error(`There is no node "${name}" in this cluster of ${nodes.length}`);
  }
  return found;
}
