import type { Client, Cluster, HistoryRecorder, Outcome, RunClock } from '@qflow/core';
import type { Json } from '@qflow/ports';
import type { Runaways, StepControl } from './controls.ts';
import type { RunawayWatch } from './runaway-watch.ts';

/** How long a client waits for an answer. */
const answeredWithinMs = 2_000;
const pollMs = 50;
/** Nodes say at once what they do, and it is read every tenth of a second: who is silent for longer has said all. */
const silentForMs = 300;
const abortedWithinMs = 15_000;

export interface Steps extends StepControl {
  /** Owners whose flows are still started. */
  owners(): readonly string[];
  /** Starts no more of anybody's. */
  close(): void;
}

interface Handing {
  readonly clients: readonly Client[];
  readonly over: AbortController;
  /** Settled once nothing is started any more, and every start is answered. */
  handing: Promise<void>;
  /** Starts by what came of them. */
  readonly starts: { -readonly [type in Outcome['type']]: number };
}

/** Starts flows that run away through clients like any other's, and aborts them. Takes time from the cluster's clock. */
export function stepControl(
  watch: RunawayWatch,
  client: Cluster['client'],
  clock: RunClock,
  history: Pick<HistoryRecorder, 'faultEvent'>,
): Steps {
  const owners = new Map<string, Handing>();
  let named = 0;

  async function handIn(
    { flows, ratePerSecond, mostOpen = Infinity }: Runaways,
    { clients, over, starts }: Handing,
  ): Promise<void> {
    const open = new Set<Promise<void>>();
    for (let sequence = 0; !over.signal.aborted; sequence += 1) {
      if (open.size >= mostOpen) await Promise.race(open);
      if (over.signal.aborted) break;
      const { id } = flows[sequence % flows.length]!.definition;
      const start = clients[sequence % clients.length]!.apply({ f: 'start', key: id, value: null }, answeredWithinMs);
      const answered = start.then(({ type }) => {
        starts[type] += 1;
        open.delete(answered);
      });
      open.add(answered);
      await clock.sleep(1_000 / ratePerSecond, over.signal).catch(() => undefined);
    }
    await Promise.all(open);
  }

  async function abortAll(owner: string, [asked]: readonly Client[]): Promise<void> {
    const startMs = clock.nowNs() / 1e6;
    let silentMs = 0;
    while (silentMs < silentForMs) {
      const left = watch.underWay(owner);
      if (left.length > 0 && clock.nowNs() / 1e6 - startMs > abortedWithinMs) {
        throw new Error(`${left.length} executions of ${owner} are still under way`);
      }
      await Promise.all(left.map((key) => asked!.apply({ f: 'abort', key, value: null }, answeredWithinMs)));
      await clock.sleep(pollMs);
      silentMs = left.length === 0 ? silentMs + pollMs : 0;
    }
  }

  return {
    newOwner() {
      named += 1;
      return `stranger-${named}`;
    },

    async runAway(runaways) {
      const { owner, flows, ratePerSecond, nodes } = runaways;
      const clients = nodes.map(client);
      for (const { definition } of flows) {
        watch.expect(definition.id, owner);
        const made = await clients[0]!.apply({ f: 'create', key: definition.id, value: definition }, answeredWithinMs);
        if (made.type !== 'ok') {
          throw new Error(`flow "${definition.id}" was not taken: ${made.error}`);
        }
      }
      const handing: Handing = {
        clients,
        over: new AbortController(),
        handing: Promise.resolve(),
        starts: { ok: 0, fail: 0, info: 0 },
      };
      owners.set(owner, handing);
      const told = flows.map(({ definition, ends, limits }): Json => ({ flow: definition.id, ends, limits }));
      history.faultEvent({ f: 'steps.run-away', value: { owner, flows: told, ratePerSecond }, phase: 'invoked' });
      handing.handing = handIn(runaways, handing);
    },

    async abort(owner) {
      const found = owners.get(owner);
      if (found === undefined) {
        return;
      }
      found.over.abort();
      await found.handing;
      await abortAll(owner, found.clients);
      owners.delete(owner);
      const { ok: started, fail: refused, info: unknown } = found.starts;
      history.faultEvent({ f: 'steps.abort', value: { owner, started, refused, unknown }, phase: 'invoked' });
      for (const client of found.clients) {
        client.close();
      }
    },

    seen: (owner) => watch.seen(owner),
    owners: () => [...owners.keys()],
    close() {
      for (const { over } of owners.values()) {
        over.abort();
      }
    },
  };
}
