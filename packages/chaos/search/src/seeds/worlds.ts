import type { Program, RunOrder, RunReport, RunRequest } from '@qflow/runner';
import { checkEnough, type SeedRange, seedsIn } from '@qflow/runner';
import type { Source } from '../loop/loop.ts';

/** The worlds that a request has tried, one after the other. */
export interface Worlds extends Source<RunOrder, RunReport> {
  /** In words, as in `seeds 1 to 20`. */
  readonly what: string;
  /** Whether a world can be had again by its seed alone. */
  readonly areSeeds: boolean;
  /** In words, and how long the rest will take if each run takes as long as those so far. */
  progress(runs: number, tookS: number): { readonly done: string; readonly leftS: number };
  /** No more will be tried. */
  end?(say: (line: string) => void): void;
}

/** Every experiment with every seed of a range. A shard takes one stretch of these runs. @throws Misuse */
export function worldsOfSeeds(request: RunRequest, { first, last }: SeedRange, program: Program): Worlds {
  const { experiments, targetName, settings, rules, draws, shard } = request;
  const seeds = seedsIn({ first, last });
  const all = seeds * experiments.length;
  checkEnough(all, 'runs', shard);
  const { index, count } = shard ?? { index: 1, count: 1 };
  let given = Math.floor((all * (index - 1)) / count);
  const end = Math.floor((all * index) / count);
  const total = end - given;
  return {
    what: `seeds ${first} to ${last}, ${draws ? 'each with a scenario generated from its seed' : 'as written'}`,
    areSeeds: true,
    next() {
      if (given === end) return null;
      const seed = first + Math.floor(given / experiments.length);
      const { name } = experiments[given % experiments.length]!;
      given += 1;
      const configuration = draws ? ('drawn' as const) : ('own' as const);
      return { program, experiment: name, target: targetName, seed, settings, rules, configuration };
    },
    learn: () => undefined,
    progress: (runs, tookS) => ({
      done: `${Math.floor(runs / experiments.length)} of ${Math.floor(total / experiments.length)} seeds, ${runs} of ${total} runs`,
      leftS: runs === 0 ? 0 : Math.ceil(((total - runs) / runs) * tookS),
    }),
  };
}
