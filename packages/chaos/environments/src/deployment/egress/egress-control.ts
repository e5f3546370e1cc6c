import type { Egress, EgressControl } from '@qflow/core';
import type { NodeProcess } from '../node-process.ts';
import { AdapterLog } from './adapter-log.ts';
import { type Attempted, Attempts } from './attempts.ts';
import { ConnectionScan } from './connection-scan.ts';
import { type Isolation, mayRefuse } from './isolation.ts';
import { unguardedIn } from './unguarded.ts';

/** Absent where no node has an `egress`. */
export function egressControl(nodes: readonly NodeProcess[], isolation: Isolation): EgressControl | undefined {
  const controls = nodes.flatMap((node) =>
    node.specification.egress ? controlOf(node, node.specification.egress, isolation) : [],
  );
  if (controls.length === 0) return undefined;
  return {
    pass: async (isOn) => void (await Promise.all(controls.map((control) => control.pass!(isOn)))),
    unnamed: async () => (await Promise.all(controls.map((control) => control.unnamed()))).flat(),
    unguarded: async () => (await Promise.all(controls.map((control) => control.unguarded()))).flat(),
  };
}

/** Lets no more calls pass, and tells each policy what the start of its node has dialled. */
export async function endFirstStart(nodes: readonly NodeProcess[], isolation: Isolation, control?: EgressControl) {
  const dialled = (await control?.unnamed()) ?? [];
  for (const { node, specification } of nodes)
    await isolation.policyOf(specification.egress)?.endFirstStart(dialled.filter((one) => one.node === node.name));
}

const clientOf = (address: string): string => `the native client of ${address}`;

function controlOf(nodeProcess: NodeProcess, egress: Egress, isolation: Isolation): EgressControl {
  const { name: node, index } = nodeProcess.node;
  const ownPort = nodeProcess.specification.listening?.link.port;
  const log = new AdapterLog(egress.logFile);
  const policy = isolation.policyOf(egress);
  const connections = new ConnectionScan([...egress.ports, ...egress.routes.map(({ to }) => to)], ownPort);
  let refused: readonly Attempted[] = [];

  /** As with `docker run`, whose container belongs to the engine. */
  async function servesFromOutside(): Promise<boolean> {
    const isServing = index === 0 && ownPort !== undefined && nodeProcess.endpoint() !== null;
    return isServing && (await isolation.running(egress)?.hasListened(ownPort)) === false;
  }

  return {
    pass: async (isOn) => policy?.set(isOn),
    async unnamed() {
      const namespace = isolation.running(egress);
      if (namespace !== undefined) refused = await namespace.unnamed();
      else if (!egress.refuses) await connections.scan(isolation.treesOf(egress), log.read().pids);
      const merged = new Attempts();
      const passed = policy?.attempts.all() ?? [];
      // The namespace lists the lookup of each name, also where a connection to it has passed.
      const isLookupOfPassed = ({ host, port }: Attempted) =>
        port === undefined && passed.some((one) => one.host === host && one.port !== undefined);
      for (const one of [...log.read().attempts.all(), ...passed, ...refused, ...connections.attempts.all()]) {
        const isOwn = one.host === 'localhost' && one.port === ownPort;
        if (!isOwn && !isLookupOfPassed(one)) merged.add(one, one.attempts);
      }
      return merged.all().map((one) => ({ node, ...one }));
    },
    async unguarded() {
      const trees = mayRefuse(egress) ? isolation.treesOf(egress) : [];
      if (trees.length === 0) return [];
      const why = await isolation.whyNoNamespace(egress);
      if (why === null) {
        const program = nodeProcess.specification.executable;
        if (await servesFromOutside()) return [{ node, program, why: 'its server runs outside of its processes' }];
        return [...log.read().nativeAddresses]
          .filter((address) => address.startsWith('/') && !egress.sockets?.listening.includes(address))
          .map((path) => ({ node, program: clientOf(path), why: 'the kernel does not list that socket' }));
      }
      const programs = await Promise.all(trees.map((tree) => unguardedIn(tree, log.read().pids)));
      const clients = [...log.nativeAddresses].map(clientOf);
      return [...new Set([...programs.flat(), ...clients])].map((program) => ({ node, program, why }));
    },
  };
}
