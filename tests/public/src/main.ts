import { readFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { type Figures, type Judgement, judge, judgeFix } from './judge.ts';
import { type Labels, parseTable } from './labels.ts';
import { summaryOf } from './summary.ts';
import { applications, folder, resultsFolder, runTool } from './tool.ts';

function run(name: string, labels: Labels, out: string): Judgement {
  try {
    const judgement = judge(runTool(name, out, ['--seed=1']).result, labels);
    const pins = new Set(Object.values(labels).flatMap(({ fixedIn }) => fixedIn ?? []));
    const ofFixes = [...pins].flatMap((pin) =>
      judgeFix(runTool(name, `${out}-fixed`, ['--seed=1'], { pin }).result, labels, pin),
    );
    return { ...judgement, problems: [...judgement.problems, ...ofFixes] };
  } catch (error) {
    return { problems: [(error as Error).message], notes: [] };
  }
}

function main(chosen: readonly string[]): void {
  const all = applications();
  const unknown = chosen.find((name) => !all.includes(name));
  if (unknown !== undefined) throw new Error(`There is no application "${unknown}"; there are: ${all.join(' ')}`);
  const table = parseTable(readFileSync(join(folder, 'labels.yaml'), 'utf8'), all);
  const results = resultsFolder('public');

  const runs = new Map<string, Figures>();
  for (const name of new Set(chosen.length > 0 ? chosen : all)) {
    const out = join(results, name);
    console.log(`${name}: the result goes to ${out}, and the log to ${name}.log beside it`);
    const { figures, problems, notes } = run(name, table[name]!, out);
    for (const note of notes) console.log(`  note: ${note}`);
    for (const problem of problems) console.log(`  problem: ${problem}`);
    console.log(`  ${problems.length > 0 ? 'failed' : 'passed'}, at a load average of ${loadavg()[0]!.toFixed(1)}`);
    if (figures !== undefined) runs.set(name, figures);
    if (problems.length > 0) process.exitCode = 1;
  }
  console.log(`\n${summaryOf(runs)}`);
}

try {
  main(process.argv.slice(2));
} catch (error) {
  console.error((error as Error).message);
  process.exitCode = 2;
}
