import type { Registry, Target } from '@qflow/core';

/** The environment of a run that names none: `namespaces` for a replicated system where they work, since only they can cut its links. */
export async function defaultEnvironmentOf(target: Target, registry: Registry): Promise<string> {
  const isWanted = target.hasPeers === true && registry.environments.has('namespaces');
  return isWanted && (await registry.environment('namespaces').unfit(target)) === null ? 'namespaces' : 'processes';
}
