import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { judge } from './judge.ts';
import { parseTable } from './labels.ts';
import { withPeakMemory } from './peak-memory.ts';
import { applications, folder, resultsFolder, runTool, type Variant } from './tool.ts';

const [checkout, rounds = '1'] = process.argv.slice(2);
const labels = parseTable(readFileSync(join(folder, 'labels.yaml'), 'utf8'), applications()).ihatemoney!;
const results = resultsFolder('test-speed');

/** @throws Error where a bug is lost, or a failure has no label */
function measure(name: string, build: Variant) {
  const { result, peakMb } = withPeakMemory(
    () => runTool('ihatemoney', join(results, name), ['--seed=1'], build).result,
  );
  const { figures, problems } = judge(result, labels);
  if (figures === undefined || problems.length > 0) throw new Error(`${name}: ${problems.join('; ')}`);
  const { durationMs, cases, failures, warnings } = figures;
  return { durationMs, warnings, cells: [Math.round(durationMs / 1_000), peakMb, cases, failures.length].join(' | ') };
}

console.log('| round | release: s | MB | cases | failures | this build: s | MB | cases | failures | share |');
console.log('| --- | ---: | ---: | ---: | ---: | ---: | ---: | ---: | ---: | ---: |');
for (let round = 1; round <= Number(rounds); round++) {
  const release = measure(`${round}-release`, { checkout: checkout! });
  const own = measure(`${round}-this`, {});
  console.log(
    `| ${round} | ${release.cells} | ${own.cells} | ${Math.round((100 * own.durationMs) / release.durationMs)} % |`,
  );
  // A server error in a race only warns, and maintainers fix those too.
  const lost = release.warnings.filter((id) => !own.warnings.includes(id));
  if (lost.length > 0) throw new Error(`this build has lost the warnings ${lost.join(', ')}`);
}
