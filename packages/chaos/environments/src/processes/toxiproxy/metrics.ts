import { Counter, collectDefaultMetrics, Registry } from 'prom-client';
import type { ControlledProxy } from './proxy.ts';

/** Which metrics `GET /metrics` tells, each by a flag as the original has them. */
export interface MetricsWanted {
  /** Bytes over each proxy. */
  readonly proxies?: boolean | undefined;
  /** Memory, processor time and descriptors of this process. */
  readonly runtime?: boolean | undefined;
}

const counters = [
  { name: 'toxiproxy_proxy_received_bytes_total', help: 'Bytes that came to a proxy.', field: 'bytes' },
  { name: 'toxiproxy_proxy_sent_bytes_total', help: 'Bytes that a proxy has sent on.', field: 'sentBytes' },
] as const;

/** The metrics of one server. Each scrape reads the proxies anew. */
export function scraperOf(wanted: MetricsWanted, proxies: () => readonly ControlledProxy[]): () => Promise<string> {
  const registry = new Registry();
  if (wanted.runtime) collectDefaultMetrics({ register: registry });
  for (const { name, help, field } of wanted.proxies ? counters : []) {
    new Counter({
      name,
      help,
      labelNames: ['direction', 'listener', 'proxy', 'upstream'],
      registers: [registry],
      collect() {
        this.reset();
        for (const proxy of proxies()) {
          const { name, listen, upstream } = proxy.toJson();
          const labels = { listener: listen, proxy: name, upstream };
          this.inc({ direction: 'downstream', ...labels }, proxy.backward[field]);
          this.inc({ direction: 'upstream', ...labels }, proxy.forward[field]);
        }
      },
    });
  }
  return () => registry.metrics();
}
