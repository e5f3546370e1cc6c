import { type Checker, type Evidence, fail, inconclusive, isNodeEvent, isPhase, pass } from '@qflow/checkers';

export interface NoTrendOptions {
  /** By resource: a growth from the first round to the last that says nothing. */
  readonly allowed: Readonly<Record<string, number>>;
}

/** Six samples that all rise come by chance once in 720. */
const leastSamples = 6;
/** How many standard deviations that is, and what more samples have to come to. */
const leastDeviations = 2.6;

/**
 * How much more often a later sample is above an earlier one than below, in standard deviations (Mann, Nonparametric tests against
 * trend, 1945; Kendall, Rank correlation methods, 1975).
 */
function trendOf(held: readonly number[]): number {
  const count = held.length;
  const signs = held.flatMap((one, place) => held.slice(place + 1).map((later) => Math.sign(later - one)));
  const sum = signs.reduce((all, sign) => all + sign, 0);
  return (sum - 1) / Math.sqrt((count * (count - 1) * (2 * count + 5)) / 18);
}

/**
 * What a node holds after each heal does not rise from one to the next.
 *
 * Reads node events `resources`, which are told after each healing.
 */
export function noTrend({ allowed }: NoTrendOptions): Checker {
  return {
    name: 'no-trend',
    meaning: 'What a node holds after each heal does not rise from one to the next.',
    category: 'performance',
    advice:
      'The resource usage of a node grew with each fault. Check the settings for log compaction and retention, and the limits of caches and pools. Each recovery has to release the state of the one before.',
    reads: ['resources'],

    check({ events }) {
      const samples = new Map<string, (readonly [string, number])[][]>();
      let phase = '';
      for (const event of events) {
        if (isPhase(event)) phase = event.phase;
        if (phase !== 'harm' || !isNodeEvent(event) || event.event !== 'resources') continue;
        const held = Object.entries(event.value as Readonly<Record<string, number>>);
        samples.set(event.node, [...(samples.get(event.node) ?? []), held]);
      }
      const judged: Evidence[] = [];
      for (const [node, all] of samples) {
        if (all.length < leastSamples) continue;
        for (const [resource, most] of Object.entries(allowed)) {
          const held = all.flatMap((sample) => sample.filter(([name]) => name === resource).map(([, count]) => count));
          const grown = (held.at(-1) ?? 0) - (held[0] ?? 0);
          if (held.length >= leastSamples && grown > most && trendOf(held) >= leastDeviations) {
            return fail(`${node} held more and more ${resource} after each healing: ${held.join(', ')}`, [
              { node, resource, held },
            ]);
          }
          judged.push({ node, resource, held });
        }
      }
      return judged.length > 0 ? pass(judged) : inconclusive(`no node was looked at after ${leastSamples} healings`);
    },
  };
}
