import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { type Channel, entryFile } from '@qflow/host';
import type { SidecarMethods } from './agent/main.ts';
import { agentSession } from './agent-session.ts';
import type { Topology } from './topology.ts';

export interface Sidecar extends Channel<SidecarMethods> {
  /** Its kernel's monotonic clock minus that of this process. */
  readonly clockOffsetMs: number;
}

export interface SidecarHost extends Topology {
  /** Runs `agentCommand` as root with NET_ADMIN, in the present network of the node. */
  spawn(node: string): Promise<ChildProcessWithoutNullStreams>;
}

export const sidecarSession = (child: ChildProcessWithoutNullStreams): Channel<SidecarMethods> =>
  agentSession(child, entryFile(import.meta.url, 'containers/agent/bundle.js'));

/** One sidecar for each incarnation of a node, started on first use. `onEnd` hears of those that end by themselves. */
export function sidecarPool(host: SidecarHost, onEnd: (node: string, reason: string) => void) {
  const open = new Map<string, { readonly incarnation: string; readonly sidecar: Promise<Sidecar> }>();
  const offsets = new Map<string, number>();
  const retired: Promise<unknown>[] = [];
  let isClosed = false;

  async function start(node: string): Promise<Sidecar> {
    const agent = sidecarSession(await host.spawn(node));
    try {
      const kernel = await agent.call('start');
      const offsetMs = offsets.get(kernel) ?? (await clockOffsetOf(agent));
      if (!offsets.has(kernel)) offsets.set(kernel, offsetMs);
      return { ...agent, clockOffsetMs: offsets.get(kernel)! };
    } catch (error) {
      await agent.close();
      throw new Error(`the sidecar of ${node} did not start: ${(error as Error).message}`);
    }
  }

  function retire(node: string): void {
    const sidecar = open.get(node)?.sidecar;
    open.delete(node);
    if (sidecar !== undefined) retired.push(sidecar.then(({ close }) => close()).catch(() => undefined));
  }

  return {
    retire,

    async of(node: string): Promise<Sidecar> {
      const incarnation = host.locate(node)?.incarnation;
      if (incarnation === undefined || isClosed) throw new Error(`${node} has no network that a sidecar could join`);
      if (open.get(node)?.incarnation !== incarnation) {
        retire(node);
        const sidecar = start(node);
        open.set(node, { incarnation, sidecar });
        const forget = (): boolean => open.get(node)?.sidecar === sidecar && open.delete(node);
        void sidecar.then(({ ended }) => ended).then((reason) => forget() && onEnd(node, reason), forget);
      }
      return open.get(node)!.sidecar;
    },

    async close(): Promise<void> {
      isClosed = true;
      for (const node of [...open.keys()]) retire(node);
      await Promise.all(retired);
    },
  };
}

/** By the quickest of a few round trips, as NTP does. */
async function clockOffsetOf(agent: Channel<SidecarMethods>): Promise<number> {
  let best = { tookMs: Infinity, offsetMs: 0 };
  for (let round = 0; round < 5; round++) {
    const beganMs = performance.now();
    const remoteMs = await agent.call('now');
    const tookMs = performance.now() - beganMs;
    if (tookMs < best.tookMs) best = { tookMs, offsetMs: remoteMs - beganMs - tookMs / 2 };
  }
  return best.offsetMs;
}
