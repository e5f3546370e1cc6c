import type { createRandom } from '@qflow/environments';

export type Random = ReturnType<typeof createRandom>;

/** Discounted sums of one arm. */
export type Arm = readonly [plays: number, reward: number];

/** Novelty wears off, so an arm's earlier plays count for less with each new one. */
const DISCOUNT = 0.9;

/**
 * Discounted Thompson sampling with Gaussian posteriors (Agrawal and Goyal, 2013), for rewards from 0 to 1.
 * A choice plays several arms at once, such as its fault and its moment, so that similar choices share their evidence.
 */
export class Bandit {
  readonly arms: Map<string, Arm>;

  constructor(arms: Iterable<readonly [string, Arm]> = []) {
    this.arms = new Map(arms);
  }

  /** The candidate whose arms have the highest sum in one sample of their posteriors. */
  choose<Choice>(candidates: readonly Choice[], armsOf: (choice: Choice) => readonly string[], random: Random): Choice {
    const samples = new Map<string, number>();
    const sampleOf = (arm: string): number => {
      const [plays, reward] = this.arms.get(arm) ?? [0, 0];
      // The prior is one play with the full reward: an untried arm looks best.
      const sample = samples.get(arm) ?? (reward + 1) / (plays + 1) + (0.25 * normal(random)) / Math.sqrt(plays + 1);
      samples.set(arm, sample);
      return sample;
    };
    const scores = candidates.map((choice) => armsOf(choice).reduce((sum, arm) => sum + sampleOf(arm), 0));
    return candidates[scores.indexOf(Math.max(...scores))]!;
  }

  reward(arms: readonly string[], reward: number): void {
    for (const arm of arms) {
      const [plays, sum] = this.arms.get(arm) ?? [0, 0];
      this.arms.set(arm, [plays * DISCOUNT + 1, sum * DISCOUNT + reward]);
    }
  }
}

/** The Box-Muller transform. */
const normal = (random: Random): number =>
  Math.sqrt(-2 * Math.log(1 - random.unit())) * Math.cos(2 * Math.PI * random.unit());
