import { resolve } from 'node:path';
import { Misuse } from '@qflow/core';
import { compared, type FigureChange, type RunRecord, targetTitle, worsening } from '@qflow/report';
import { readHistory } from '@qflow/runner/results';
import type { Io } from '@qflow/runner/terminal';
import { suggestion } from '@qflow/runner/terminal';
import { tellStrange } from './history.ts';

export interface CompareFlags {
  readonly in: string;
  readonly json?: true;
}

/** Says what is different in the second run. @throws Misuse when one of them was not kept */
export function compare(names: readonly [string, string], flags: CompareFlags, io: Io): void {
  const { runs, strange } = readHistory(resolve(io.workingDirectory, flags.in));
  tellStrange(strange, io);
  const records = runs.map(({ record }) => record);
  const [before, later] = names.map((name) => runNamed(name, records, flags.in)) as [RunRecord, RunRecord];
  const found = compared(before, later);
  if (flags.json === true) {
    io.out(`${JSON.stringify({ before: before.id, later: later.id, ...found }, undefined, 2)}\n`);
    return;
  }

  for (const [what, run] of Object.entries({ before, later })) {
    io.out(`${what.padEnd(6)}  ${run.id}: ${targetTitle(run.target, run)} on ${run.environment}, seed ${run.seed}\n`);
  }
  if (!found.isAlike) io.out('The two ran under different conditions: system, environment or settings.\n');
  for (const change of found.changes) {
    io.out(
      `${worsening(change) > 0 ? 'worse ' : 'better'}  ${change.id}: ${change.from} → ${change.to}${worsening(change) > 0 ? `: ${change.reason}` : ''}\n`,
    );
  }
  if (found.changes.length === 0) io.out('No verdict is different.\n');
  else
    io.out(
      `Verdicts: sign test over ${found.changes.length} experiments, exact, two-sided: p = ${inShort(found.probability)}\n`,
    );
  for (const figure of found.figures) io.out(figureLine(figure));
  if (found.redefined.length > 0)
    io.out(`Left out, since the two runs define it differently: ${found.redefined.join(', ')}\n`);
  if (found.onlyBefore.length > 0) io.out(`Only before: ${found.onlyBefore.join(', ')}\n`);
  if (found.onlyLater.length > 0) io.out(`Only later: ${found.onlyLater.join(', ')}\n`);
}

const figureLine = ({ title, pairs, greater, smaller, probability }: FigureChange): string =>
  `${title}: greater in ${greater}, smaller in ${smaller} of ${pairs} experiments: Wilcoxon's signed-rank test, exact, two-sided: p = ${inShort(probability)}\n`;

/** Three digits that tell something. */
export const inShort = (probability: number): string =>
  probability < 0.0001 ? probability.toExponential(1) : String(Number(probability.toPrecision(2)));

/** `last`, `previous`, an identifier or its beginning. @throws Misuse */
function runNamed(name: string, records: readonly RunRecord[], root: string): RunRecord {
  const special = { last: records.at(-1), previous: records.at(-2) };
  const found = Object.hasOwn(special, name)
    ? [special[name as keyof typeof special]].filter((record) => record !== undefined)
    : records.filter(({ id }) => id === name || id.startsWith(name));
  const exact = found.find(({ id }) => id === name);
  if (exact !== undefined) return exact;
  if (found.length === 1) return found[0]!;
  if (found.length > 1)
    throw new Misuse(name, `"${name}" is the beginning of ${found.length} runs in ${root}; give more of it`);
  const nearest = suggestion(
    name,
    records.map(({ id }) => id),
  );
  throw new Misuse(name, `there is no run "${name}" in ${root}${nearest || '; see qflow-chaos history'}`);
}
