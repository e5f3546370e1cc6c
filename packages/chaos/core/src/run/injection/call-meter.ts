import type { CallTraffic } from '../../cluster/calls.ts';
import type { Cluster } from '../../cluster/cluster.ts';

export interface Period {
  readonly fromNs: number;
  readonly toNs: number;
}

export interface TrafficSample {
  readonly atNs: number;
  readonly links: readonly CallTraffic[];
}

/** Notes two things that the logs of calls lack: the bytes on links without a log, and the times of the run's own health checks. */
export class CallMeter {
  /** In the order of their time. */
  readonly samples: TrafficSample[] = [];
  readonly healthChecks: Period[] = [];
  readonly #cluster: Cluster;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** Does not wait for the counters, since no fault and no removal may be late for them. */
  sample(): void {
    const { clock, links, services } = this.#cluster;
    if (services === undefined) return;
    const atNs = clock.nowNs();
    const keep = (counted: readonly CallTraffic[]): void => {
      this.samples.push({ atNs, links: counted });
      this.samples.sort((one, other) => one.atNs - other.atNs);
    };
    links?.calls?.traffic().then(keep, () => undefined);
  }

  async observe(withinMs: number): ReturnType<Cluster['observe']> {
    const { clock } = this.#cluster;
    const fromNs = clock.nowNs();
    try {
      return await this.#cluster.observe(withinMs);
    } finally {
      this.healthChecks.push({ fromNs, toNs: clock.nowNs() });
    }
  }
}
