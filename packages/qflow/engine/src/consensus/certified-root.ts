import type { Digest } from '@qflow/ports';
import { encode } from '../codec/codec.ts';
import { domain, type Hash, hashOf } from '../merkle/domain.ts';
import { getOrMake } from '../recent.ts';
import { type LeaderSchedule, scheduleCodec } from './leader-schedule.ts';

/** Schedules change rarely, and are values. */
const digests = new WeakMap<LeaderSchedule, Digest>();

/**
 * The state root of a header: it stands for the application's state and for who leads next. Both follow from the chain
 * alone, and a node that takes a snapshot instead of the chain can trust neither without a certificate.
 */
export function certifiedRoot(hash: Hash, schedule: LeaderSchedule, applicationRoot: Digest): Digest {
  const digest = getOrMake(digests, schedule, () => hash(encode(scheduleCodec, schedule)));
  return hashOf(hash, domain.certifiedState, digest, applicationRoot);
}
