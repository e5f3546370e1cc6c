import { type Figures, labelColumns } from './judge.ts';

function rowOf(application: string, runs: readonly Figures[]): Readonly<Record<string, string | number>> {
  const sum = (key: Exclude<keyof Figures, 'failures' | 'warnings'>) =>
    runs.reduce((total, run) => total + run[key], 0);
  const failures = runs.flatMap((run) => run.failures);
  const seconds = sum('durationMs') / 1000;
  return {
    application,
    'endpoints with a verdict': `${sum('verdicts')} of ${sum('endpoints')}`,
    cases: sum('cases'),
    ...Object.fromEntries(labelColumns.map((name) => [name, failures.filter(({ label }) => label === name).length])),
    warnings: runs.flatMap((run) => run.warnings).length,
    'lines named': `${failures.filter(({ namesLine }) => namesLine).length} of ${failures.length}`,
    seconds: Math.round(seconds),
    's/endpoint': sum('verdicts') === 0 ? '-' : (seconds / sum('verdicts')).toFixed(1),
  };
}

/** A Markdown table, so that a note can quote it. */
export function summaryOf(runs: ReadonlyMap<string, Figures>): string {
  const total = rowOf('total', [...runs.values()]);
  const heads = Object.keys(total);
  const rows = [...[...runs].map(([name, figures]) => rowOf(name, [figures])), total];
  const lines = [heads, heads.map(() => '---'), ...rows.map((row) => Object.values(row).map(String))];
  const widths = heads.map((_, column) => Math.max(...lines.map((cells) => cells[column]!.length)));
  return lines
    .map((cells) => `| ${cells.map((cell, column) => cell.padEnd(widths[column]!)).join(' | ')} |`)
    .join('\n');
}
