import { totalQueue } from '@qflow/checkers';
import { checks as caseChecks } from '../../packages/chaos/calls/src/findings/check-table.ts';
import { storesUsed } from '../../packages/chaos/calls/src/instruments/visibility/idle-stores.ts';
import { endpointsTested, testsPass, wholeTraffic } from '../../packages/chaos/calls/src/sources/checks.ts';
import { frameworkChecks } from '../../packages/chaos/core/src/run/verdict/framework-checks.ts';
import { code, page, table } from './markdown.ts';
import { setups } from './setups.ts';
import { checksIn } from './summaries.ts';

const withComputedMeanings = [totalQueue()].map(({ name, meaning = '' }) => ({ name, meaning }));

/** Every check that a report may name. */
export function checksPage(): string {
  const library = [...checksIn('chaos/checkers/src'), ...withComputedMeanings];
  const general = checksIn('chaos/suites/src/checks');
  const ofQflow = checksIn('qflow/plugin/src/checks');
  const ofOwnSystems = ['chaos/systems/src', 'chaos/kubernetes/src'].flatMap(checksIn);
  const ofEveryRun = frameworkChecks(null).map(({ name, meaning = '' }) => ({ name, meaning }));
  const ofTraffic = [testsPass, wholeTraffic, storesUsed, endpointsTested({ suites: [] })].map(
    (check) => [check.name, check] as const,
  );
  const ofCases = [...Object.entries(caseChecks), ...ofTraffic].map(([name, check]) => ({
    name,
    meaning: `${check.meaning}${'onlyWarns' in check && check.name !== wholeTraffic.name ? ' It only warns.' : ''}`,
  }));
  const known = [...ofCases, ...library, ...general, ...ofQflow, ...ofOwnSystems].map(({ name }) => name);
  const unknown = setups
    .flatMap(({ experiments }) => experiments)
    .flatMap(({ checks }) => checks)
    .find(({ name }) => !known.includes(name));
  if (unknown !== undefined) throw new Error(`the check "${unknown.name}" has no meaning below its name`);

  return page(
    '# Checks',
    'A check reads the recorded history and says `pass`, `fail` with evidence, or `inconclusive`. It passes when its sentence here holds, and when the history has enough to judge.',
    '## Added by the run',
    'The run adds these to an experiment where they apply.',
    listed(ofEveryRun),
    '## For every system',
    "Experiments of your own take these from `checkers`: `import { checkers } from 'qflow-chaos'`.",
    listed(library),
    "These come from the package itself: `import { noLeak } from 'qflow-chaos'`.",
    listed(general),
    'For systems that are described in a file, or exported by a module:',
    listed(ofOwnSystems),
    '## For races and calls',
    listed(ofCases),
    '## For Qflow',
    'These read what Qflow nodes report of themselves. A report explains each check that it names, and [coverage](../../qflow/coverage.md) has the promises that they guard.',
    ofQflow.map(({ name }) => code(name)).join(', '),
  );
}

const listed = (made: ReturnType<typeof checksIn>): string =>
  table(
    ['check', 'passes when this holds'],
    made.map(({ name, meaning }) => [code(name), meaning]),
  );
