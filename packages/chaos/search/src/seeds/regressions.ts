import type { RunReport } from '@qflow/runner';

/** What one build does worse than another with the same seed and configuration. */
export interface Regression {
  readonly experiment: string;
  readonly seed: number;
  readonly what: string;
  /** The command that shows it. */
  readonly replay: string;
}

/** Less of it than this is left: it has collapsed. */
const collapse = 0.5;

type Compared = Pick<RunReport, 'file' | 'checks' | 'availability'>;

/** A run that passed with the build before, and does not now; or an availability that has collapsed. */
export function regressionsOf(before: Compared, now: Compared, replay: string): readonly Regression[] {
  const { experiment, seed, outcome } = now.file;
  const named = (what: string): Regression => ({ experiment, seed, what, replay });
  const worse = now.checks.flatMap(({ name, verdict }) => {
    const had = before.checks.find((check) => check.name === name)?.verdict;
    return had === 'pass' && verdict !== 'pass' ? [named(`${name}: pass → ${verdict}`)] : [];
  });
  const isWorse = worse.length === 0 && before.file.outcome.verdict === 'pass' && outcome.verdict !== 'pass';
  const [served, serves] = [before.availability, now.availability];
  const hasCollapsed = served !== null && serves !== null && serves < served * collapse;
  return [
    ...worse,
    ...(isWorse ? [named(`pass → ${outcome.verdict}: ${outcome.reason.replace(/\s+/g, ' ')}`)] : []),
    ...(hasCollapsed ? [named(`availability: ${percent(served)} → ${percent(serves)}`)] : []),
  ];
}

const percent = (share: number): string => `${Number((share * 100).toFixed(1))} %`;
