import type { Egress, EgressControl } from '@qflow/core';
import type { NodeProcess } from '../node-process.ts';
import { AdapterLog } from './adapter-log.ts';
import { type Attempted, Attempts } from './attempts.ts';
import { ConnectionScan } from './connection-scan.ts';
import type { Isolation } from './isolation.ts';
import { unguardedIn } from './unguarded.ts';

/** Absent where no node has an `egress`. */
export function egressControl(nodes: readonly NodeProcess[], isolation: Isolation): EgressControl | undefined {
  const controls = nodes.flatMap(({ node, specification: { egress, listening } }) =>
    egress === undefined ? [] : controlOf(node.name, egress, listening?.link.port, isolation),
  );
  if (controls.length === 0) return undefined;
  return {
    unnamed: async () => (await Promise.all(controls.map((control) => control.unnamed()))).flat(),
    unguarded: async () => (await Promise.all(controls.map((control) => control.unguarded()))).flat(),
  };
}

function controlOf(node: string, egress: Egress, ownPort: number | undefined, isolation: Isolation): EgressControl {
  const log = new AdapterLog(egress.logFile);
  const connections = new ConnectionScan([...egress.ports, ...egress.routes.map(({ to }) => to)], ownPort);
  let refused: readonly Attempted[] = [];
  return {
    async unnamed() {
      if (egress.refuses) refused = (await isolation.running(egress)?.unnamed()) ?? refused;
      else await connections.scan(isolation.treesOf(egress), log.read().pids);
      const merged = new Attempts();
      for (const one of [...log.read().attempts.all(), ...refused, ...connections.attempts.all()]) {
        const isOwn = one.host === 'localhost' && one.port === ownPort;
        if (!isOwn) merged.add(one, one.attempts);
      }
      return merged.all().map((one) => ({ node, ...one }));
    },
    async unguarded() {
      const trees = egress.refuses ? isolation.treesOf(egress) : [];
      if (trees.length === 0) return [];
      const { why } = await isolation.support();
      if (why === null) return [];
      const programs = await Promise.all(trees.map((tree) => unguardedIn(tree, log.read().pids)));
      return [...new Set(programs.flat())].map((program) => ({ node, program, why }));
    },
  };
}
