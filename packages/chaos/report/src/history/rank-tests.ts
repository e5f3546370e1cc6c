import { sum as sumOf } from 'es-toolkit/math';

/**
 * Wilcoxon's rank-sum test (Wilcoxon, 1945; Mann and Whitney, 1947), exact and one-sided: how likely `later` would hold values
 * as great as these if nothing had changed. Every split of the values into two such groups counts as equally likely, so that
 * equal values are no matter; of values 0 and 1 it is Fisher's exact test.
 */
export function rankSumTest(before: readonly number[], later: readonly number[]): number {
  if (before.length === 0 || later.length === 0) return 1;
  const ranks = doubledRanks([...before, ...later]);
  const seen = sumOf(ranks.slice(before.length));
  const greatest = sumOf(ranks.toSorted((one, other) => other - one).slice(0, later.length));

  /** By how many values were taken and what their ranks come to: in how many ways. */
  const ways = Array.from({ length: later.length + 1 }, () => new Float64Array(greatest + 1));
  ways[0]![0] = 1;
  for (const rank of ranks) {
    for (let taken = later.length; taken > 0; taken -= 1) {
      const [to, from] = [ways[taken]!, ways[taken - 1]!];
      for (let sum = greatest; sum >= rank; sum -= 1) to[sum]! += from[sum - rank]!;
    }
  }
  return shareFrom(ways[later.length]!, seen);
}

/**
 * Wilcoxon's signed-rank test (Wilcoxon, 1945), exact and two-sided: how likely pairs would differ as much in one direction
 * if neither side were greater by itself. Pairs without a difference say nothing. Of differences of one size it is the sign test.
 */
export function signedRankTest(differences: readonly number[]): number {
  const told = differences.filter((difference) => difference !== 0);
  if (told.length === 0) return 1;
  const ranks = doubledRanks(told.map(Math.abs));
  const all = sumOf(ranks);
  const positive = ranks.reduce((sum, rank, at) => (told[at]! > 0 ? sum + rank : sum), 0);

  const ways = new Float64Array(all + 1);
  ways[0] = 1;
  for (const rank of ranks) for (let sum = all; sum >= rank; sum -= 1) ways[sum]! += ways[sum - rank]!;
  return Math.min(1, 2 * shareFrom(ways, Math.max(positive, all - positive)));
}

/** Twice the rank of each value, from the smallest: equal ones share the mean of their ranks, which may be a half. */
function doubledRanks(values: readonly number[]): readonly number[] {
  const sorted = [...values].sort((one, other) => one - other);
  return values.map((value) => sorted.indexOf(value) + sorted.lastIndexOf(value) + 2);
}

function shareFrom(ways: Float64Array, least: number): number {
  let total = 0;
  let reached = 0;
  for (const [sum, count] of ways.entries()) {
    total += count;
    if (sum >= least) reached += count;
  }
  return reached / total;
}

/** Which of many tests show something, if all together may err with probability `alpha` (Holm, 1979). */
export function holm(probabilities: readonly number[], alpha: number): readonly boolean[] {
  const order = probabilities.map((_, at) => at).sort((one, other) => probabilities[one]! - probabilities[other]!);
  const firstKept = order.findIndex((at, place) => probabilities[at]! > alpha / (probabilities.length - place));
  const rejected = new Set(firstKept < 0 ? order : order.slice(0, firstKept));
  return probabilities.map((_, at) => rejected.has(at));
}
