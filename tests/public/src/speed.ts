import { join } from 'node:path';
import { categoriesOf, resultSchema, wasInjected } from '@qflow/core';
import { resultsFolder, runTool, type Variant } from './tool.ts';

const [checkout, rounds = '2'] = process.argv.slice(2);
const builds: Readonly<Record<string, Variant>> = { release: { checkout: checkout! }, this: {} };
/** The first writes the baseline file that the second reads. */
const modes = { new: ['--update-baseline'], known: [] };
const results = resultsFolder('public-speed');

console.log('| round | findings | build | s | cases | ms a case |\n| --- | --- | --- | ---: | ---: | ---: |');
for (let round = 1; round <= Number(rounds); round++)
  for (const [mode, flags] of Object.entries(modes))
    for (const [name, build] of Object.entries(builds)) {
      const [out, baseline] = [join(results, `${round}-${name}-${mode}`), join(results, `${round}-${name}.yaml`)];
      const { status, result } = runTool('better-auth', out, ['--seed=1', '--baseline', baseline, ...flags], build);
      if (status !== 0) throw new Error(`The exit code is ${status}: see ${out}.log`);
      const { cases = [], phases } = categoriesOf(resultSchema.parse(result)).flatMap(({ details }) => details)[0]!;
      const [{ length }, ms] = [cases.filter(wasInjected), phases.at(-1)!.endedAtMs];
      console.log(
        `| ${round} | ${mode} | ${name} | ${Math.round(ms / 1_000)} | ${length} | ${Math.round(ms / length)} |`,
      );
    }
