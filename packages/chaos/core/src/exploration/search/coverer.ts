import type { EntryData, RunConfiguration } from '../../experiment/configuration.ts';

/**
 * Chooses the drawn world with most pairs of faults and conditions that earlier worlds seldom had. Most bugs need only two
 * conditions to meet (Kuhn et al., "Software Fault Interactions and Implications for Software Testing", 2004).
 */
export class Coverer {
  /** In how many chosen worlds each pair came. */
  readonly #worlds = new Map<string, number>();

  /** @param drawn at least one */
  choose(drawn: readonly RunConfiguration[]): RunConfiguration {
    const rated = drawn.map((configuration) => {
      const pairs = pairsIn(configuration);
      const novelty = pairs.reduce((sum, pair) => sum + 1 / (1 + (this.#worlds.get(pair) ?? 0)), 0);
      return { configuration, pairs, novelty };
    });
    const best = rated.reduce((one, other) => (other.novelty > one.novelty ? other : one));
    for (const pair of best.pairs) this.#worlds.set(pair, (this.#worlds.get(pair) ?? 0) + 1);
    return best.configuration;
  }
}

/** Each sort of fault with each other one, with itself where it comes twice, and with each trait of the world. */
function pairsIn(configuration: RunConfiguration): readonly string[] {
  const sorts = configuration.timeline.map(sortOf).sort();
  const traits = traitsOf(configuration);
  const pairs = sorts.flatMap((sort, place) =>
    [...sorts.slice(place + 1), ...traits].map((other) => `${sort} + ${other}`),
  );
  return [...new Set(pairs)];
}

/** A fault without its numbers. */
function sortOf({ fault: { nodes, ...options }, lastsMs }: EntryData): string {
  const words = Object.entries(options).flatMap(([name, value]) =>
    typeof value === 'string' ? [value] : value ? [name] : [],
  );
  return [...words, nodes === 'all' ? 'of all' : '', lastsMs === null ? 'for good' : ''].join(' ');
}

function traitsOf({ conditions, endsBare, siege, harmMs }: RunConfiguration): readonly string[] {
  const ends = { endsBare, lull: siege !== undefined && siege.asksForMs < harmMs };
  const given = Object.entries({ ...conditions?.limits, ...ends }).flatMap(([name, value]) => (value ? [name] : []));
  // Every world has this trait, so that a fault also counts where it comes alone.
  return [...given, 'any world'];
}
