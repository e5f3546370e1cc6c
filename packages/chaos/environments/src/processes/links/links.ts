import { type CallControl, CLIENTS, type DirectedLink, type ProcessIdentity, type Service } from '@qflow/core';
import { entryFile, fromMachineNs, sparingOptions, spawnProcess } from '@qflow/host';
import type { RuleCounter } from './active-rules.ts';
import type { Address, LinkEnds, LinkTraffic } from './link.ts';
import type { LinksReply, LinksRequest, OpenedLink } from './messages.ts';
import type { RuleRequest } from './rule.ts';

/** The links between all nodes of a cluster, and from clients to each, held by a process of their own. */
export interface Links {
  readonly process: ProcessIdentity;
  readonly all: readonly OpenedLink[];
  readonly calls: CallControl;
  /** Where node `from` dials node `to`, by index. @throws RangeError unless `from` calls `to`, or is the lower index */
  address(from: number, to: number): Address;
  /** Where clients ask node `to`. */
  clientAddress(to: number): Address;
  /** From now on, links from other nodes to this one lead there; null: it is down, and dialling it is refused. */
  lead(to: number, upstream: Address | null): Promise<void>;
  /** The same for the link from clients to its API. */
  leadClients(to: number, upstream: Address | null): Promise<void>;
  /** From now on, probes on every link lead there. */
  leadProbes(upstream: Address | null): Promise<void>;

  /** Puts a rule in place on all of its links at once. */
  apply(request: RuleRequest, links: readonly DirectedLink[]): Promise<void>;
  remove(rule: string): Promise<void>;
  rules(): Promise<readonly string[]>;
  ruleCounters(rule: string): Promise<readonly RuleCounter[]>;
  counters(): Promise<readonly (LinkEnds & LinkTraffic)[]>;
  /** Resets every connection. Resolves once the process has ended. Idempotent. */
  close(): Promise<void>;
}

type Ask = LinksRequest extends infer Request ? (Request extends unknown ? Omit<Request, 'id'> : never) : never;

/** Opens one link for each pair of these nodes, and one from clients to each. */
export async function openLinks(
  names: readonly string[],
  mark: string,
  services: readonly Service[] = [],
): Promise<Links> {
  const { child, identity, exited } = await spawnProcess({
    executable: process.execPath,
    arguments: [...sparingOptions, entryFile(import.meta.url, 'processes/links/main.js')],
    environment: {},
    mark,
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
  });

  const waiting = new Map<number, (reply: LinksReply) => void>();
  let asked = 0;
  let hasEnded = false;
  child.on('message', (reply: LinksReply) => waiting.get(reply.id)?.(reply));
  void exited.then(() => {
    hasEnded = true;
    for (const [id, settle] of waiting) {
      settle({ id, reply: 'failed', reason: 'its process has ended' });
    }
  });

  async function ask<Kind extends LinksReply['reply']>(
    request: Ask & object,
    kind: Kind,
  ): Promise<Extract<LinksReply, { readonly reply: Kind }>> {
    const id = asked++;
    const reply = await new Promise<LinksReply>((resolve) => {
      if (hasEnded) {
        resolve({ id, reply: 'failed', reason: 'its process has ended' });
        return;
      }
      waiting.set(id, resolve);
      child.send({ id, ...request }, (error) => {
        if (error !== null) {
          resolve({ id, reply: 'failed', reason: error.message });
        }
      });
    });
    waiting.delete(id);
    if (reply.reply !== kind) {
      throw new Error(`The links of the cluster fail: ${reply.reply === 'failed' ? reply.reason : reply.reply}`);
    }
    return reply as Extract<LinksReply, { readonly reply: Kind }>;
  }

  const { links: all } = await ask({ ask: 'open', links: endsOf(names, services) }, 'opened');
  const nameOf = (index: number): string => names[index] ?? '';
  const found = (dialler: string, listener: string): OpenedLink | undefined =>
    all.find((link) => link.dialler === dialler && link.listener === listener);

  return {
    process: identity,
    all,
    calls: {
      async traffic() {
        const { traffic } = await ask({ ask: 'call-traffic' }, 'call-traffic');
        return traffic.map((link) => ({ ...link, fullAtNs: link.fullAtNs && onRunClock(link.fullAtNs) }));
      },
      async log(from, to) {
        const { calls } = await ask({ ask: 'call-log', from, to }, 'call-log');
        return calls.map((call) => ({
          ...call,
          startNs: onRunClock(call.startNs),
          endNs: call.endNs && onRunClock(call.endNs),
        }));
      },
      probe: async (from, to) => (await ask({ ask: 'call-probe', from, to }, 'call-probe')).probe,
    },

    address(from, to) {
      const link = found(nameOf(from), nameOf(to));
      if (link === undefined) {
        throw new RangeError(`No link leads from node ${from} to node ${to}: of each pair, the lower index dials.`);
      }
      return link.address;
    },
    clientAddress: (to) => found(CLIENTS, nameOf(to))!.address,

    async lead(to, upstream) {
      await ask({ ask: 'upstream', to: nameOf(to), clients: false, upstream }, 'done');
    },
    async leadClients(to, upstream) {
      await ask({ ask: 'upstream', to: nameOf(to), clients: true, upstream }, 'done');
    },
    async leadProbes(upstream) {
      await ask({ ask: 'probe', upstream }, 'done');
    },

    async apply(request, links) {
      await ask({ ask: 'apply', request, links }, 'done');
    },
    async remove(rule) {
      await ask({ ask: 'remove', rule }, 'done');
    },
    rules: async () => (await ask({ ask: 'rules' }, 'rules')).rules,
    ruleCounters: async (rule) => (await ask({ ask: 'rule-counters', rule }, 'rule-counters')).counters,
    counters: async () => (await ask({ ask: 'counters' }, 'counters')).links,

    async close() {
      if (child.connected) {
        child.disconnect();
      }
      await exited;
    },
  };
}

const onRunClock = (machineNs: number): number => fromMachineNs(BigInt(machineNs));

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
