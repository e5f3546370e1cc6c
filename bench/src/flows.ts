import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import type { Client, Cluster } from '@qflow/core';
import { measuredCluster, usageOf } from './cluster.ts';
import { type Figure, quantile } from './figure.ts';

const steps = ['a', 'b', 'c', 'd', 'e'];
const ratePerSecond = 50;
const warmUpMs = 6_000;
const measuredMs = 8_000;
const timeoutMs = 10_000;
/** Each keeps the nodes busy all the time. More clients share larger blocks, until the nodes refuse their flows. */
const clientCounts = [32, 64];

/** Five steps of JavaScript, each with an output that the next one reads and an effect on the ledger. */
const definition = {
  id: 'five',
  name: 'Five steps',
  version: '1',
  owner: 'bench',
  steps: steps.map((id, place) => ({
    id,
    type: 'task',
    source: `const before = input.outputs.${steps[place - 1] ?? 'none'} ?? 0;
return { output: before + 1, effects: [{ kind: 'write', key: 'step-${id}', value: String(before) }] };`,
    onSuccess: steps[place + 1] ?? 'end',
  })),
};

/** Executions that are waited for, by name, and those that ended before anybody waited. */
class Ends {
  readonly #waiting = new Map<string, (endedNs: number) => void>();
  readonly #ended = new Map<string, number>();

  note(execution: string, endedNs: number): void {
    if (!this.#ended.has(execution)) {
      this.#ended.set(execution, endedNs);
      this.#waiting.get(execution)?.(endedNs);
    }
  }

  of(execution: string): Promise<number> {
    const ended = this.#ended.get(execution);
    return ended === undefined
      ? new Promise((resolve) => this.#waiting.set(execution, resolve))
      : Promise.resolve(ended);
  }
}

/** How long a flow of five steps takes on an idle cluster, and how many of them a second a cluster carries. */
export async function flowRuns(): Promise<Figure[]> {
  const ends = new Ends();
  await using measured = await measuredCluster(4, ({ event, value, time }) => {
    if (event === 'execution-ended') ends.note((value as { execution: string }).execution, time);
  });
  const { cluster } = measured;
  const [first] = cluster.nodes;
  const client = cluster.client(first!);
  const created = await client.apply({ f: 'create', key: 'five', value: definition }, timeoutMs);
  if (created.type !== 'ok') throw new Error(`the flow was not created: ${JSON.stringify(created)}`);

  const alone: number[] = [];
  for (let run = 0; run < 60; run++) {
    const tookMs = await flowTime(client, ends, cluster.clock.nowNs());
    if (typeof tookMs !== 'number') throw new Error('a flow did not come to its end on an idle cluster');
    if (run >= 20) alone.push(tookMs);
  }

  const pids = cluster.nodes.map((node) => cluster.processes!.identityOf(node).pid);
  const before = await Promise.all(pids.map(usageOf));
  const { latencies, endedInWindow, refused, failed, tookMs } = await openLoop(cluster, ends);
  const after = await Promise.all(pids.map(usageOf));
  client.close();
  const carried: Figure[] = [];
  for (const clients of clientCounts) {
    const ended = await closedLoop(cluster, ends, clients);
    carried.push({
      what: `4 nodes, flows of five steps, ${clients} at a time`,
      measured: ended / (measuredMs / 1_000),
      unit: 'a second',
      reach: { bound: 100, side: 'at least' },
      samples: ended,
    });
  }
  const nodesMs = after.reduce((sum, { cpuMs }, index) => sum + cpuMs - before[index]!.cpuMs, 0);
  return [
    {
      what: '4 nodes at rest, a flow of five steps from its start to its end (median)',
      measured: quantile(alone, 0.5),
      unit: 'ms',
      reach: { bound: 250, side: 'at most' },
      samples: alone.length,
      note: `p99 ${quantile(alone, 0.99).toFixed(0)} ms`,
    },
    {
      what: '4 nodes, flows of five steps',
      measured: endedInWindow / (measuredMs / 1_000),
      unit: 'a second',
      reach: { bound: ratePerSecond * 0.99, side: 'at least' },
      samples: latencies.length,
      note: `${refused} refused, ${failed} failed; p50 ${quantile(latencies, 0.5).toFixed(0)} ms, p99 ${quantile(latencies, 0.99).toFixed(0)} ms`,
    },
    { what: '4 nodes, processor time of all nodes', measured: nodesMs / tookMs, unit: 'cores', samples: 1 },
    ...carried,
  ];
}

/** Milliseconds from when it was due to its end at the first node that saw it, or why there is no such time. */
async function flowTime(client: Client, ends: Ends, dueNs: number): Promise<number | 'refused' | 'failed'> {
  const started = await client.apply({ f: 'start', key: 'five', value: {} }, timeoutMs);
  if (started.type === 'fail') return 'refused';
  if (started.type !== 'ok') return 'failed';
  const endedNs = await Promise.race([ends.of(String(started.value)), sleep(timeoutMs, null, { ref: false })]);
  return endedNs === null ? 'failed' : (endedNs - dueNs) / 1e6;
}

/** Each client starts its next flow when the last one has ended. Gives back how many ended, but for a while at the beginning. */
async function closedLoop(cluster: Cluster, ends: Ends, openAtOnce: number): Promise<number> {
  const beginNs = cluster.clock.nowNs();
  const sinceMs = (): number => (cluster.clock.nowNs() - beginNs) / 1e6;
  let ended = 0;
  const startOn = async (client: Client): Promise<void> => {
    while (sinceMs() < warmUpMs + measuredMs) {
      const tookMs = await flowTime(client, ends, cluster.clock.nowNs());
      const endedMs = sinceMs();
      if (typeof tookMs === 'number' && endedMs >= warmUpMs && endedMs < warmUpMs + measuredMs) ended += 1;
    }
    client.close();
  };
  const clients = Array.from({ length: openAtOnce }, (_, place) =>
    cluster.client(cluster.nodes[place % cluster.nodes.length]!),
  );
  await Promise.all(clients.map(startOn));
  return ended;
}

/** Open loop: each flow falls due at its time, and its latency counts from then. */
async function openLoop(cluster: Cluster, ends: Ends) {
  const free: Client[] = cluster.nodes.map((node) => cluster.client(node));
  let made = free.length;
  const latencies: number[] = [];
  let endedInWindow = 0;
  let refused = 0;
  let failed = 0;
  const open = new Set<Promise<void>>();
  const beginNs = cluster.clock.nowNs();
  const totalNs = (warmUpMs + measuredMs) * 1e6;
  for (let sequence = 0; ; sequence++) {
    const dueNs = beginNs + (sequence * 1e9) / ratePerSecond;
    if (dueNs - beginNs >= totalNs) break;
    const earlyMs = (dueNs - cluster.clock.nowNs()) / 1e6;
    // Also when it is behind: the watchdog ends the cluster of a process that says nothing.
    await (earlyMs > 1 ? sleep(earlyMs) : nextTurn());
    const client = free.shift() ?? cluster.client(cluster.nodes[made++ % cluster.nodes.length]!);
    const ended = flowTime(client, ends, dueNs).then((tookMs) => {
      open.delete(ended);
      free.push(client);
      const endedMs = typeof tookMs === 'number' ? (dueNs - beginNs) / 1e6 + tookMs : Number.NaN;
      // Those of before that end now, not those of now that end later: else the last ones' latency counts as lost time.
      if (endedMs >= warmUpMs && endedMs < warmUpMs + measuredMs) endedInWindow += 1;
      if (dueNs - beginNs < warmUpMs * 1e6) return;
      if (tookMs === 'refused') refused += 1;
      else if (tookMs === 'failed') failed += 1;
      else latencies.push(tookMs);
    });
    open.add(ended);
  }
  await Promise.all(open);
  for (const client of free) client.close();
  return { latencies, endedInWindow, refused, failed, tookMs: (cluster.clock.nowNs() - beginNs) / 1e6 };
}
