import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import * as z from 'zod';
import { resultsFolder, runTool, type Variant } from './tool.ts';

const plants = new Map([
  ['better-auth', { PLANT: './plant.js', endpoint: 'POST /api/auth/organization/invite-member' }],
  ['parse-server', { PLANT: './plant.cjs', endpoint: 'POST /parse/classes/Post' }],
]);

const findingSchema = z.object({
  id: z.string(),
  status: z.string(),
  check: z.string(),
  title: z.string(),
  whyNew: z.string().optional(),
});
const resultSchema = z.object({ findings: z.array(findingSchema).default([]) });

const describe = ({ id, title, whyNew }: z.infer<typeof findingSchema>): string =>
  `${id}: ${title}${whyNew === undefined ? '' : ` (${whyNew})`}`;

function fail(problem: string): void {
  console.log(`    problem: ${problem}`);
  process.exitCode = 1;
}

function testGate(name: string, results: string): void {
  const { PLANT, endpoint } = plants.get(name)!;
  const baseline = join(results, 'baseline.yaml');

  function run(step: string, exitCode: number, flags: readonly string[], variant?: Variant) {
    console.log(`  ${step}`);
    const { status, result, said } = runTool(name, join(results, step), ['--baseline', baseline, ...flags], variant);
    if (status !== exitCode) fail(`the exit code is ${status}, and not ${exitCode}`);
    const findings = resultSchema.parse(result ?? {}).findings;
    return { status, said, having: (wanted: string) => findings.filter((one) => one.status === wanted) };
  }

  console.log(`${name}: results and logs go to ${results}`);
  if (run('written', 0, ['--seed=1', '--update-baseline']).status !== 0) return;
  const known = JSON.stringify(parse(readFileSync(baseline, 'utf8')).findings ?? []);
  if (!known.includes(`"${endpoint}"`)) fail(`${endpoint} has no known finding`);

  for (const [index, ORDER] of (['reversed', 'mixed'] as const).entries()) {
    const { said, having } = run(ORDER, 0, [`--seed=${index + 2}`], { ORDER });
    for (const finding of having('new')) fail(`new on unchanged code: ${describe(finding)}`);
    for (const entry of said.match(/.*\bis\s+fixed\b/g) ?? []) fail(`on unchanged code: ${entry.trim()}`);
    for (const finding of having('warning')) console.log(`    note: the file lacks the warning ${describe(finding)}`);
  }

  const planted = run('planted', 1, ['--seed=1', '--endpoint', endpoint], { PLANT });
  // A hook also adds calls, and a fault at one of these must not stand in for the race.
  const races = planted.having('new').filter(({ check }) => check === 'serial-order');
  for (const race of races) console.log(`    found ${describe(race)}`);
  if (races.length === 0) fail(`the planted race of ${endpoint} is no new finding`);
}

function main(chosen: readonly string[]): void {
  const all = [...plants.keys()];
  const unknown = chosen.find((name) => !plants.has(name));
  if (unknown !== undefined) throw new Error(`There is no gate for "${unknown}"; there are: ${all.join(' ')}`);
  const results = resultsFolder('public-gate');
  for (const name of new Set(chosen.length > 0 ? chosen : all)) testGate(name, join(results, name));
}

try {
  main(process.argv.slice(2));
} catch (error) {
  console.error((error as Error).message);
  process.exitCode = 2;
}
