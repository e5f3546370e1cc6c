// Comparisons of the states that nodes report. Each gives the difference in words, or null without one.
import type { Observation } from '../../cluster/cluster.ts';

/** A node that fails is not well, whatever it is asked for; whether it votes matters where there is something to vote on. */
export const withoutVotes = ({ condition, ...observation }: Observation): Observation =>
  condition === 'failing' ? { ...observation, condition } : observation;

/** Every node answers, and all are in one condition, as far as the target knows it. */
export function answering(observations: readonly Observation[]): string | null {
  const silent = observations.find(({ answered }) => !answered);
  if (silent !== undefined)
    return `${silent.node.name} does not answer${silent.cause === undefined ? '' : `: ${silent.cause}`}`;
  return unlike(observations, ({ condition }, first) => condition !== first.condition);
}

/** Every node has reached a height that one of them had earlier. */
export function behind(observations: readonly Observation[], earlier: readonly Observation[]): string | null {
  const highest = Math.max(...earlier.map(({ height = 0 }) => height));
  const late = observations.find(({ height = highest }) => height < highest);
  return late === undefined ? null : `${late.node.name} is ${show(late)}, and others had reached ${highest}`;
}

/** Every node answers, and all are at rest: what only a quiet system can be. */
export const caughtUp = (observations: readonly Observation[]): string | null =>
  answering(observations) ?? apart(observations);

/** Null with nothing left to do, all at one height, and with the same digests. */
export function apart(observations: readonly Observation[]): string | null {
  const busy = observations.find(({ underWay = 0 }) => underWay > 0);
  return (
    (busy === undefined ? null : `${busy.node.name} says that ${busy.underWay} are still under way`) ??
    unlike(
      observations,
      (one, first) => one.height !== first.height || digestsDiffer(one.digests ?? {}, first.digests ?? {}),
    )
  );
}

const digestsDiffer = (one: Readonly<Record<string, string>>, other: typeof one): boolean =>
  Object.keys({ ...one, ...other }).some((part) => one[part] !== other[part]);

function unlike(
  observations: readonly Observation[],
  differs: (one: Observation, first: Observation) => boolean,
): string | null {
  const [first] = observations;
  const other = first === undefined ? undefined : observations.find((one) => differs(one, first));
  if (first === undefined || other === undefined) return null;
  return `${other.node.name} is ${show(other)}, ${first.node.name} ${show(first)}`;
}

const show = ({ height, condition, ...observed }: Observation): string =>
  [
    condition,
    height === undefined ? undefined : `at height ${height}`,
    ...Object.entries(observed.digests ?? {}).map(([part, digest]) => `with ${part} ${digest}`),
  ]
    .filter((part) => part !== undefined)
    .join(' ');
