import type { ExperimentResult, Recommendation } from '@qflow/core';
import { sum } from 'es-toolkit/math';
import { share } from '../quantities.ts';
import { type Circumstance, unservedIn } from './unserved.ts';

/** Availability below this share is poor. */
const LEAST_AVAILABILITY = 0.9;
/** Fewer unserved requests may just be those that were under way at a fault. */
const LEAST_UNSERVED = 10;
/** A circumstance with a smaller share of the unserved requests is not worth a change. */
const LEAST_SHARE = 0.25;

const remedies: Readonly<Record<Circumstance, { readonly where: string; readonly what: string }>> = {
  'faulty-nodes': {
    where: 'at the faulty nodes, under faults that the system tolerates',
    what: 'Requests failed at the faulty nodes. Let clients retry at another node, or put a load balancer with a health check in front.',
  },
  'healthy-nodes': {
    where: 'although enough healthy nodes were left',
    what: 'Requests failed although enough healthy nodes were left. Check the election and heartbeat timeouts, and set promises.failover to the outage that you accept.',
  },
  network: {
    where: 'under faults of the network that let other writes through',
    what: 'Requests failed on a degraded network. Check the timeouts and retries of clients and between nodes against its delays and losses.',
  },
  after: {
    where: 'after the faults were removed',
    what: 'Requests still failed after the faults were removed. Check the reconnect back-off and the rejoin or retry intervals, and set promises.within to the time that you accept.',
  },
};

/** The advice for a pass that served too few of the requests that it could have served. */
export function availabilityRecommendations(detail: ExperimentResult): readonly Recommendation[] {
  const availability = detail.metrics.availability?.value ?? 1;
  if (detail.verdict !== 'pass' || availability >= LEAST_AVAILABILITY) return [];
  const { due, counts } = unservedIn(detail);
  const unserved = sum(Object.values(counts));
  if (unserved < LEAST_UNSERVED || (due - unserved) / due >= LEAST_AVAILABILITY) return [];

  return (Object.entries(counts) as [Circumstance, number][])
    .filter(([, count]) => count >= LEAST_SHARE * unserved)
    .sort(([, one], [, other]) => other - one)
    .map(([circumstance, count]) => {
      const { what, where } = remedies[circumstance];
      const because = `availability was ${share(availability)}, and ${count} requests failed ${where}`;
      return { experiment: detail.id, what, because };
    });
}
