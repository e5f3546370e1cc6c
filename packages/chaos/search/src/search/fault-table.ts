import type { FaultData } from '@qflow/core';

/** How a search uses one kind of fault. */
export interface Usage {
  /** `calls` are the links to a dependency, `http` those to one that speaks HTTP. */
  readonly on: 'node' | 'disk' | 'links' | 'calls' | 'http';
  /** Default: no options. */
  readonly variants?: readonly Omit<FaultData, 'kind'>[];
  /** It can be verified while no client sends anything. */
  readonly quiet?: true;
  /** It takes no node away, so another fault may come meanwhile. */
  readonly degrades?: true;
  /** It may hit all nodes at once, where the experiment allows an outage. */
  readonly outage?: true;
  /** A sound system may exit or lose data under it, so only `--faults` brings it in. */
  readonly onlyIfNamed?: true;
}

export const faultTable: Readonly<Record<string, Usage>> = {
  crash: { on: 'node', quiet: true, outage: true },
  terminate: { on: 'node', quiet: true },
  pause: { on: 'node', quiet: true },
  slow: { on: 'node' },
  'exhaust-cpu': { on: 'node' },
  'skew-clock': { on: 'node', variants: [{ aheadMs: 60_000 }, { aheadMs: -60_000 }] },

  'power-failure': { on: 'disk', outage: true, variants: [{}, { keep: 'metadata' }, { keep: 'random' }] },
  // With a reboot, since a sound store may refuse all writes from an I/O error until its next start.
  'disk-error': { on: 'disk', variants: [{ reboot: 'at-once' }, { nth: 2 }, { on: 'write' }] },
  'full-disk': { on: 'disk', variants: [{ reboot: true }] },
  'slow-disk': { on: 'disk' },

  partition: {
    on: 'links',
    quiet: true,
    variants: [{ shape: 'aside' }, { shape: 'aside', way: 'from' }, { shape: 'aside', way: 'to' }],
  },
  'reset-links': { on: 'links' },
  'stall-links': { on: 'links' },
  latency: { on: 'links', degrades: true, variants: [{ delayMs: 50 }, { delayMs: 200 }] },
  'packet-loss': { on: 'links', degrades: true, variants: [{ share: 0.2 }] },
  bandwidth: { on: 'links', degrades: true, variants: [{ bytesPerSecond: 100_000 }] },
  'packet-fault': {
    on: 'links',
    degrades: true,
    variants: ['duplication', 'reordering'].map((what) => ({ what, share: 0.3 })),
  },

  'refuse-connections': { on: 'calls' },
  'lose-responses': { on: 'calls' },
  'http-error': { on: 'http', variants: [{ status: 500 }, { status: 429, retryAfterSeconds: 1 }] },
  'truncate-responses': { on: 'http' },

  wipe: { on: 'disk', quiet: true, onlyIfNamed: true },
  'corrupt-files': { on: 'disk', onlyIfNamed: true },
  'few-descriptors': { on: 'node', onlyIfNamed: true },
  'little-memory': { on: 'node', onlyIfNamed: true },
  'hold-connections': { on: 'node', onlyIfNamed: true },
};
