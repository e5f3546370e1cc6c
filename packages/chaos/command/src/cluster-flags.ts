import type { PlatformFlags } from '@qflow/core';
import type { Command } from 'commander';

export type PlaceFlags = Pick<PlatformFlags, 'config' | 'context' | 'namespace'>;

export const namesCluster = ({ config, context, namespace }: PlaceFlags): boolean =>
  (config ?? context ?? namespace) !== undefined;

/** Adds the flags that point `halt`, `resume` and `recover` at a cluster. */
export function addClusterFlags(command: Command): void {
  command
    .option('--context <name>', 'act on this Kubernetes cluster instead of this machine')
    .option('--namespace <name>', 'with --context: only this namespace (default: all that have opted in)')
    .option('--config <file>', 'take the context and the namespace from this file');
}
