import type { Server, Socket } from 'node:net';
import {
  type Call,
  type CallControl,
  type CallTap,
  CLIENTS,
  type DirectedLink,
  type LinkCounter,
  type ProcessIdentity,
  type Service,
} from '@qflow/core';
import { channelTo, entryFile, fromMachineNs, SMALL_HEAP_OPTION, sparingOptions, spawnProcess } from '@qflow/host';
import type { Address, LinkEnds, LinkTraffic } from './link.ts';
import type { LinksMethods, OpenedLink } from './main.ts';
import type { RuleRequest } from './rule.ts';

/** The links between all nodes of a cluster, and from clients to each, held by a process of their own. */
export interface Links {
  readonly process: ProcessIdentity;
  readonly all: readonly OpenedLink[];
  readonly calls: CallControl;
  readonly tap: CallTap | undefined;
  /** Where node `from` dials node `to`, by index. @throws RangeError unless `from` calls `to`, or is the lower index */
  address(from: number, to: number): Address;
  /** Where clients ask node `to`. */
  clientAddress(to: number): Address;
  /** From now on, links from other nodes to this one lead there; null: it is down, and dialling it is refused. */
  lead(to: number, upstream: Address | null): Promise<void>;
  /** The same for the link from clients to its API. */
  leadClients(to: number, upstream: Address | null): Promise<void>;
  /** Hands a connection over to the process of the links, which leads it to that address. */
  forward(socket: Socket, to: Address): Promise<void>;
  /** See `Network.serve`. A link accepts on such a listener as on its own, so a call takes no further hop. */
  serve(port: number, listen: () => Promise<Server>): Promise<void>;
  /** From now on, probes on every link lead there. */
  leadProbes(upstream: Address | null): Promise<void>;

  /** Puts a rule in place on all of its links at once. */
  apply(request: RuleRequest, links: readonly DirectedLink[]): Promise<void>;
  remove(rule: string): Promise<void>;
  rules(): Promise<readonly string[]>;
  ruleCounters(rule: string): Promise<readonly LinkCounter[]>;
  counters(): Promise<readonly (LinkEnds & LinkTraffic)[]>;
  /** Resets every connection. Resolves once the process has ended. Idempotent. */
  close(): Promise<void>;
}

/** Opens one link for each pair of these nodes, and one from clients to each. */
export async function openLinks(
  names: readonly string[],
  mark: string,
  services: readonly Service[] = [],
  tapsCalls = false,
): Promise<Links> {
  const { child, identity } = await spawnProcess({
    executable: process.execPath,
    arguments: [
      ...sparingOptions,
      ...(tapsCalls ? [SMALL_HEAP_OPTION] : []),
      entryFile(import.meta.url, 'deployment/links/main.js'),
    ],
    environment: {},
    mark,
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
  });

  const { call, close, events } = channelTo<LinksMethods>(child, {
    failure: (reason) => new Error(`The links of the cluster fail: ${reason}`),
  });

  const all = await call('open', endsOf(names, services), tapsCalls);
  const nameOf = (index: number): string => names[index] ?? '';
  const found = (dialler: string, listener: string): OpenedLink | undefined =>
    all.find((link) => link.dialler === dialler && link.listener === listener);

  const served: { readonly port: number; listen(): Promise<Server> }[] = [];
  async function handOver(id: number): Promise<void> {
    const { port, listen } = served[id]!;
    // This process accepts too until it has closed its copy. Only a caller under a fault can be that early.
    const listener = (await listen()).on('connection', (early) => early.resetAndDestroy());
    await call('serve', id, port, listener).finally(() => listener.close());
  }

  const tap: CallTap = {
    async read() {
      const { ended, open, inTransaction, ...rest } = await call('tapRead');
      return { ended: ended.map(timed), open: open.map(timed), inTransaction: inTransaction.map(timed), ...rest };
    },
    onTrapped: (listener) => {
      events.removeAllListeners('trapped').on('trapped', listener);
    },
    set: (trap) => call('tapSet', trap),
    release: (response) => call('tapRelease', response),
    park: (isParked) => call('tapPark', isParked),
    repair: (repair) => call('tapRepair', repair),
    endTransactions: (how) => call('tapEndTransactions', how),
    disconnect: (callers, options = {}) => call('tapDisconnect', callers, options),
  };

  return {
    process: identity,
    tap: tapsCalls ? tap : undefined,
    all,
    calls: {
      async traffic() {
        const traffic = await call('callTraffic');
        return traffic.map((link) => ({ ...link, fullAtNs: link.fullAtNs && onRunClock(link.fullAtNs) }));
      },
      async log(from, to) {
        const calls = await call('callLog', { from, to });
        return calls.map(timed);
      },
      clear: () => call('clearCalls'),
      probe: (from, to) => call('callProbe', { from, to }),
    },

    address(from, to) {
      const link = found(nameOf(from), nameOf(to));
      if (link === undefined) {
        throw new RangeError(`No link leads from node ${from} to node ${to}: of each pair, the lower index dials.`);
      }
      return link.address;
    },
    clientAddress: (to) => found(CLIENTS, nameOf(to))!.address,

    lead: (to, upstream) => call('lead', nameOf(to), 'nodes', upstream),
    leadClients: (to, upstream) => call('lead', nameOf(to), CLIENTS, upstream),
    forward: (socket, to) => call('forward', to, socket),
    serve: (port, listen) => handOver(served.push({ port, listen }) - 1),
    leadProbes: (upstream) => call('leadProbes', upstream),

    apply: (request, links) => call('apply', request, links),
    async remove(rule) {
      await call('remove', rule);
      if (served.length > 0) for (const id of await call('takeClosed')) await handOver(id);
    },
    rules: () => call('rules'),
    ruleCounters: (rule) => call('ruleCounters', rule),
    counters: () => call('counters'),
    close,
  };
}

const onRunClock = (machineNs: number): number => fromMachineNs(BigInt(machineNs));

const timed = <Timed extends Pick<Call, 'startNs' | 'endNs'>>(call: Timed): Timed => ({
  ...call,
  startNs: onRunClock(call.startNs),
  endNs: call.endNs && onRunClock(call.endNs),
});

/** Callers dial their dependencies. Of each other pair of nodes the lower index dials; clients dial every node. */
function endsOf(names: readonly string[], services: readonly Service[]): readonly LinkEnds[] {
  const serviceOf = (node: string) => services.find(({ nodes }) => nodes.includes(node));
  const between = (one: string, other: string): readonly LinkEnds[] => {
    const plain = { dialler: one, listener: other };
    const calling = [plain, { dialler: other, listener: one }].filter(({ dialler, listener }) =>
      serviceOf(dialler)?.calls?.includes(serviceOf(listener)?.name ?? ''),
    );
    return calling.length === 0 ? [plain] : calling.map((ends) => ({ ...ends, carriesCalls: true }));
  };
  return [
    ...names.flatMap((one, index) => names.slice(index + 1).flatMap((other) => between(one, other))),
    ...names.map((listener) => ({ dialler: CLIENTS, listener })),
  ];
}
