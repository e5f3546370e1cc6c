import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type RequestListener, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Client, Cluster, ClusterNode, Target, Workload } from '@qflow/core';
import { onTestFinished } from 'vitest';
import { applicationOf } from '../application/described.ts';
import { httpSystem } from '../description/target.ts';

/** Listens on loopback until the test ends. Resolves with the port. */
export async function listening(server: Server, host = '127.0.0.1'): Promise<number> {
  await once(server.listen(0, host), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return (server.address() as AddressInfo).port;
}

export const serve = async (listener: RequestListener): Promise<string> =>
  `http://127.0.0.1:${await listening(createServer(listener))}`;

/** A described system at these URLs, without an environment. Its clock jumps over each sleep. */
export async function systemAt(urls: readonly string[], description: Omit<Parameters<typeof httpSystem>[0], 'nodes'>) {
  const { target } = httpSystem({ ...description, nodes: urls.map((url) => ({ url, pid: process.pid })) });
  const prepared = await target.prepare({ size: urls.length, seed: 1 });
  const nodes = urls.map((_, index) => ({ index, name: `n${index + 1}` }) as ClusterNode);
  let nowNs = 0;
  const parts: Pick<Cluster, 'nodes' | 'clock' | 'client' | 'observe'> = {
    nodes,
    clock: {
      nowNs: () => nowNs,
      async sleep(ms) {
        nowNs += ms * 1e6;
      },
    },
    client: ({ index, name }) => prepared.client!({ name, first: index, endpoints: () => urls }),
    observe: (withinMs) => Promise.all(nodes.map((node) => prepared.observe!(node, urls[node.index]!, withinMs))),
  };
  const cluster = parts as Cluster;
  const client = cluster.client(nodes[0]!);
  onTestFinished(() => client.close());
  const timeoutMs = 60_000;
  return {
    cluster,
    described: applicationOf(target)!,
    nowMs: () => nowNs / 1e6,
    observe: () => cluster.observe(timeoutMs),
    apply: (f: string, key: string, value: string | null = null, withinMs = timeoutMs) =>
      client.apply({ f, key, value }, withinMs),
    close: () => client.close(),
    preflight: (workload: Workload) =>
      target.preflight!({
        cluster,
        workload: { ...workload, timeoutMs },
        promises: target.promises,
        scope: 'experiment',
        withinMs: 2_000,
        signal: new AbortController().signal,
      }),
  };
}

/** The client of a target, with these URLs in place of its nodes. */
export async function clientAt(target: Target, urls: readonly string[]): Promise<Client> {
  const directory = mkdtempSync(join(tmpdir(), 'client-'));
  const prepared = await target.prepare({ size: urls.length, seed: 1, directory });
  onTestFinished(async () => {
    await prepared.close?.();
    rmSync(directory, { recursive: true });
  });
  return prepared.client!({ name: 'client', first: 0, endpoints: () => urls });
}
