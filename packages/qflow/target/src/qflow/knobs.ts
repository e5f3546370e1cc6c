/** The least and the greatest value of each setting. Swarm runs draw between them on a logarithmic scale. */
const ranges = {
  viewTimeoutMs: [30, 400],
  resendMs: [40, 600],
  restMs: [1, 150],
  blockIntervalMs: [1, 60],
  outlinedFromBytes: [64, 2_048],
  snapshotEveryBlocks: [25, 400],
  snapshotEveryBytes: [8_192, 131_072],
  /** A large state takes seconds to write, and that of an experiment is small. */
  snapshotPauseMs: [30, 500],
  keptBlocks: [1, 100],
  writeMs: [1, 100],
  compareMs: [100, 1_000],
} as const;

export const knobs: readonly string[] = Object.keys(ranges);

/** @param turned how far each is, from 0 to 1. Settings of the others are left out. */
export function withKnobs(turned: Readonly<Record<string, number>> = {}) {
  const at = (knob: keyof typeof ranges): number | undefined => {
    const [[least, most], share] = [ranges[knob], turned[knob]];
    return share === undefined ? undefined : Math.round(least * (most / least) ** share);
  };
  const some = <Name extends string>(settings: Record<Name, number | undefined>) =>
    Object.fromEntries(Object.entries(settings).filter(([, value]) => value !== undefined)) as Partial<
      Record<Name, number>
    >;
  const gossip = some({ writeMs: at('writeMs'), compareMs: at('compareMs') });
  return {
    timing: some({
      viewTimeoutMs: at('viewTimeoutMs'),
      resendMs: at('resendMs'),
      restMs: at('restMs'),
      blockIntervalMs: at('blockIntervalMs'),
    }),
    limits: some({ outlinedFromBytes: at('outlinedFromBytes') }),
    snapshots: some({
      everyBlocks: at('snapshotEveryBlocks'),
      everyBytes: at('snapshotEveryBytes'),
      pauseMs: at('snapshotPauseMs'),
      keptBlocks: at('keptBlocks'),
    }),
    documents: gossip,
    broadcast: gossip,
    blocks: some({ writeMs: at('writeMs') }),
  };
}
