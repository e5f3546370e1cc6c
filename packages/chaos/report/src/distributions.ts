import type { ExperimentResult } from '@qflow/core';
import { isPlainObject } from 'es-toolkit/predicate';
import { endedInSimulation } from './attempts.ts';
import { duration } from './quantities.ts';

/** Times of one kind that a check measured, in words. */
export interface DistributionLine {
  readonly kind: string;
  readonly text: string;
}

/**
 * A line for each kind of which a check measured distributions. Such evidence is `{kind}` and, by what was measured,
 * `{n, meanMs, interval95, medianMs}`, in milliseconds; null stands for what cannot be told. Virtual times do not stand beside real ones.
 */
export const distributionsOf = (detail: ExperimentResult): readonly DistributionLine[] =>
  (endedInSimulation(detail) ? [] : detail.checks).flatMap(({ evidence }) =>
    evidence.filter(isPlainObject).flatMap((measured) => {
      const { kind } = measured;
      const parts = Object.entries(measured).flatMap(([what, times]) =>
        isPlainObject(times) && typeof times.n === 'number' && 'medianMs' in times ? [inWords(what, times)] : [],
      );
      return typeof kind === 'string' && parts.length > 0 ? [{ kind, text: parts.join('; ') }] : [];
    }),
  );

type Fields = Readonly<Record<string, unknown>>;

function inWords(what: string, { n, meanMs, interval95, medianMs }: Fields): string {
  const [from, to]: readonly unknown[] = Array.isArray(interval95) ? interval95 : [];
  const interval =
    typeof from === 'number' && typeof to === 'number' ? ` (95 %: ${quantity(from)} … ${quantity(to)})` : '';
  return `${what} n ${n}, mean ${quantity(meanMs)}${interval}, median ${quantity(medianMs)}`;
}

const quantity = (milliseconds: unknown): string => (typeof milliseconds === 'number' ? duration(milliseconds) : '–');
