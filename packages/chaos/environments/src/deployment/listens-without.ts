import { holdsPort, membersOf } from '@qflow/host';
import type { ServingNode } from './runtime.ts';

/**
 * Whether a process listens on the node's port without a limit. Only later children inherit a limit, so it misses the workers that
 * share the listener of a master, and a server that a wrapper has started anew.
 */
export function listensWithout(node: ServingNode, isLimited: (pid: number) => boolean): boolean {
  const port = node.link()?.port;
  const spared = membersOf(node.identity())
    .map(({ pid }) => pid)
    .filter((pid) => !isLimited(pid));
  return port !== undefined && holdsPort(spared, port, 'listening');
}

export interface LimitedNode extends Pick<ServingNode, 'identity' | 'endpoint'> {
  listensWithout(isLimited: (pid: number) => boolean): boolean;
}
