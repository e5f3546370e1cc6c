import type { Call, DirectedLink, Service } from '@qflow/core';
import { hostClock } from '@qflow/host';
import { serialQueue } from '@qflow/host/child';
import { callingPairs } from './container-calls.ts';
import type { ContainerLinks, ContainerNetwork } from './container-links.ts';
import { type CallerTap, jointTap } from './joint-tap.ts';
import type { Sidecar } from './sidecars.ts';
import { addressOn } from './topology.ts';

/** How often the dependencies are asked for new ports. */
const POLL_MS = { starting: 200, serving: 1_000 };

export type CallProxies = Awaited<ReturnType<typeof openCallProxies>>;

/**
 * Starts proxies in the sidecar of each caller. They see every connection only if the networks of the nodes exist before the nodes,
 * and outlive their restarts. The sidecars must run in `PROXY_GROUP`.
 */
export async function openCallProxies(
  links: ContainerLinks,
  network: ContainerNetwork,
  services: readonly Service[],
  tapsCalls: boolean,
) {
  const pairs = callingPairs(services).filter((pair) => addressOn(network, pair) !== undefined);
  const sidecarsAt = async (end: keyof DirectedLink) =>
    new Map(await Promise.all(pairs.map(async (pair) => [pair[end], await links.sidecar(pair[end])] as const)));
  const [callers, callees] = await Promise.all([sidecarsAt('from'), sidecarsAt('to')]);
  const ports = new Map<string, readonly number[]>();
  const routed = new Map<string, string>();
  const inTurn = serialQueue();
  const closed = new AbortController();
  let phase: keyof typeof POLL_MS = 'starting';

  const routeOf = ({ from, to }: DirectedLink) => ({
    from,
    to,
    addresses: network.locate(to)!.addresses.map(({ address }) => address),
    ports: ports.get(to)!,
    // A request that a reverse proxy passes on is the request itself, and none of its calls.
    isTapped: tapsCalls && !services.some(({ nodes, isBackend }) => isBackend && nodes.includes(to)),
  });

  async function route(): Promise<void> {
    await Promise.all([...callees].map(async ([to, agent]) => ports.set(to, await agent.call('listeningPorts'))));
    await Promise.all(
      [...callers].map(async ([caller, agent]) => {
        const routes = pairs.filter(({ from }) => from === caller).map(routeOf);
        const text = JSON.stringify([routes, phase]);
        if (routed.get(caller) !== text) await agent.call('route', routes, phase === 'starting');
        routed.set(caller, text);
      }),
    );
  }

  async function follow(): Promise<never> {
    for (;;) {
      await hostClock.sleep(POLL_MS[phase], closed.signal);
      await inTurn(route);
    }
  }

  await route();
  const lose = (node: string, why: string) =>
    closed.signal.aborted || network.onLost(node, `the proxies of the calls were lost: ${why}`);
  follow().catch(({ message }: Error) => lose('', message));
  for (const [node, { ended }] of callers) void ended.then((reason) => lose(node, reason));

  return {
    callers,
    /** The sidecar that has the proxy of a link. */
    on: ({ from, to }: DirectedLink): Sidecar | undefined =>
      pairs.some((pair) => pair.from === from && pair.to === to) ? callers.get(from) : undefined,
    tap: tapsCalls ? jointTap([...callers.values()].map(tapOf)) : undefined,
    /** All nodes have started. */
    serve(): Promise<void> {
      phase = 'serving';
      return inTurn(route);
    },
    close: async () => closed.abort(),
  };
}

// The first use of `performance` loads it, so it is read before the other clock.
const originNs = -performance.now() * 1e6 + hostClock.nowNs();

export const onRunClock = ({ clockOffsetMs }: Sidecar, machineNs: number): number =>
  Math.round(machineNs - clockOffsetMs * 1e6 + originNs);

export const timedBy = <Timed extends Pick<Call, 'startNs' | 'endNs'>>(
  agent: Sidecar,
  calls: readonly Timed[],
): Timed[] =>
  calls.map((call) => ({
    ...call,
    startNs: onRunClock(agent, call.startNs),
    endNs: call.endNs && onRunClock(agent, call.endNs),
  }));

const tapOf = (agent: Sidecar): CallerTap => ({
  async read() {
    const { atNs, ended, open, inTransaction, ...rest } = await agent.call('tapRead');
    return {
      atNs: onRunClock(agent, atNs),
      ended: timedBy(agent, ended),
      open: timedBy(agent, open),
      inTransaction: timedBy(agent, inTransaction),
      ...rest,
    };
  },
  set: (trap) => agent.call('tapSet', trap),
  release: (response) => agent.call('tapRelease', response),
  park: (isParked) => agent.call('tapPark', isParked),
  repair: (repair) => agent.call('tapRepair', repair),
  endTransactions: (how) => agent.call('tapEndTransactions', how),
  disconnect: (callers, options = {}) => agent.call('tapDisconnect', callers, options),
});
