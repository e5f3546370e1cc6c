import type { Harm } from './harm.ts';

export const diskWiped = {
  name: 'disks.wipe',
  command: 'rm -r <data directory of the node>/*',
  undone: null,
} as const satisfies Harm;

/** Offered by a system that does not promise to survive a lost disk: only a user's own experiment wipes it. */
export const WIPE_ON_REQUEST = 'disks.wipe-on-request';
