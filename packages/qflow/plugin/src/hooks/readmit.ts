import type { HookContext } from '@qflow/core';
import { lying } from '../capabilities/lying.ts';
import { controlsOf } from '../controls/controls.ts';

/**
 * In a swarm run a Byzantine node is one of the harmed, and as whole as they are when the harm is over. A lie may come to light long after it was
 * told, so this is repeated.
 */
export async function readmitByzantineNodes({ cluster, isRandomized, needs }: HookContext): Promise<void> {
  if (isRandomized && needs.includes(lying.name)) await controlsOf(cluster).seats?.readmit?.(cluster.nodes[0]!);
}
