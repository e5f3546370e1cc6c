import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { judge } from './judge.ts';
import { parseTable } from './labels.ts';
import { withPeakMemory } from './peak-memory.ts';
import { applications, folder, resultsFolder, runTool, type Variant } from './tool.ts';

const [checkout, rounds = '1'] = process.argv.slice(2);
const labels = parseTable(readFileSync(join(folder, 'labels.yaml'), 'utf8'), applications()).ihatemoney!;
const results = resultsFolder('test-speed');
const findingsSchema = z.object({ findings: z.array(z.object({ level: z.string() })) });

/** @throws Error where the run gives no result */
function measure(name: string, build: Variant) {
  const { result, peakMb } = withPeakMemory(
    () => runTool('ihatemoney', join(results, name), ['--seed=1'], build).result,
  );
  const { figures, problems } = judge(result, labels);
  if (figures === undefined) throw new Error(`${name}: ${problems.join('; ')}`);
  const { durationMs, cases } = figures;
  const levels = findingsSchema.parse(result).findings.map(({ level }) => level);
  return {
    durationMs,
    levels,
    problems,
    cells: [Math.round(durationMs / 1_000), peakMb, cases, levels.length].join(' | '),
  };
}

console.log('| round | release: s | MB | cases | findings | this build: s | MB | cases | findings | share |');
console.log('| --- | ---: | ---: | ---: | ---: | ---: | ---: | ---: | ---: | ---: |');
for (let round = 1; round <= Number(rounds); round++) {
  const release = measure(`${round}-release`, { checkout: checkout! });
  const own = measure(`${round}-this`, {});
  console.log(
    `| ${round} | ${release.cells} | ${own.cells} | ${Math.round((100 * own.durationMs) / release.durationMs)} % |`,
  );
  // A release may give a finding another id, so only this build is held against the labels.
  const countIn = ({ levels }: typeof own, level: string): number => levels.filter((one) => one === level).length;
  // Some notes need a hold that only reorders a change log, and so `--all-cases`.
  const lost = [...new Set(release.levels)]
    .filter((level) => level !== 'note')
    .filter((level) => countIn(own, level) < countIn(release, level))
    .map((level) => `this build has fewer findings of the level ${level}`);
  if (lost.length + own.problems.length > 0) throw new Error([...lost, ...own.problems].join('; '));
}
