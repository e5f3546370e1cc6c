import { Worker } from 'node:worker_threads';
import type { DirectedLink, LinkProbe, ProbeRequest } from '@qflow/core';
import { entryFile } from '@qflow/host';
import type { Links } from './links.ts';
import type { ProbedWay, ProbeOrder, ProbeReply, WayMeasured } from './probe-messages.ts';

/** Measures links from end to end: over connections of its own, through the same proxies and rules as the nodes'. */
export interface LinkProber {
  probe(request: ProbeRequest): Promise<readonly LinkProbe[]>;
  close(): Promise<void>;
}

/** Starts with the first probe: a run that harms no link has none. */
export function linkProber(links: Links): LinkProber {
  let started: Promise<Worker> | null = null;
  let isClosed = false;
  const waiting = new Map<number, (measured: readonly WayMeasured[]) => void>();
  let asked = 0;

  async function start(): Promise<Worker> {
    const worker = new Worker(entryFile(import.meta.url, 'processes/links/probe-worker.js'));
    worker.unref();
    const listening = await new Promise<ProbeReply>((resolve, reject) => {
      worker.once('message', resolve);
      worker.once('error', reject);
    });
    worker.on('message', (reply: ProbeReply) => {
      if ('measured' in reply) {
        waiting.get(reply.id)?.(reply.measured);
        waiting.delete(reply.id);
      }
    });
    if ('listening' in listening) {
      await links.leadProbes(listening.listening);
    }
    return worker;
  }

  function wayOf({ from, to }: DirectedLink): ProbedWay {
    const link = links.all.findIndex(
      ({ dialler, listener }) => (dialler === from && listener === to) || (dialler === to && listener === from),
    );
    const found = links.all[link];
    if (found === undefined) {
      throw new RangeError(`There is no link from ${from} to ${to}`);
    }
    return { link, dial: found.probeAddress, way: found.dialler === from ? 'forward' : 'backward' };
  }

  return {
    async probe({ links: on, count, everyMs, withinMs, bytes = 0 }) {
      if (isClosed) {
        throw new Error('The links of the cluster are closed');
      }
      const ways = on.map(wayOf);
      started ??= start();
      const worker = await started;
      asked += 1;
      const order: ProbeOrder = { id: asked, ways, count, everyMs, withinMs, bytes };
      const measured = await new Promise<readonly WayMeasured[]>((resolve) => {
        waiting.set(order.id, resolve);
        worker.postMessage(order);
      });
      return on.map((link, place) => ({ ...link, ...measured[place]! }));
    },

    async close() {
      isClosed = true;
      await (await started?.catch(() => null))?.terminate();
    },
  };
}
