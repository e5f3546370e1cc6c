import type { EgressControl } from '@qflow/core';
import type { NodeProcess } from '../node-process.ts';
import { AdapterLog } from './adapter-log.ts';

/** Absent where no node has an `egress`. */
export function egressControl(nodes: readonly NodeProcess[]): EgressControl | undefined {
  const watched = nodes.flatMap(({ node, specification: { egress } }) =>
    egress === undefined ? [] : [{ node: node.name, log: new AdapterLog(egress.logFile) }],
  );
  if (watched.length === 0) return undefined;
  return {
    unnamed: async () =>
      watched.flatMap(({ node, log }) =>
        log
          .read()
          .attempts.all()
          .map((one) => ({ node, ...one })),
      ),
    unguarded: async () => [],
  };
}
