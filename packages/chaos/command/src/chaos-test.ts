import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { type ChaosTestResults, categoriesOf, type EnvironmentName, type Experiment } from '@qflow/core';
import { CALLER, catalogues, overridden } from '@qflow/runner';
import { exportedSystem, type OwnSystem } from '@qflow/systems';
import { quietIo } from './library/quiet-io.ts';

export interface ChaosTestOptions {
  /** A configuration file (`chaos.yaml`), a module, the name of a target, or the system itself. */
  readonly target: string | OwnSystem | OwnSystem['target'];
  /** Names, suites, or experiments of one's own. Absent: all that fit. */
  readonly experiments?: readonly (string | Experiment)[];
  /** Default `processes`. */
  readonly environment?: EnvironmentName;
  readonly seed?: number;
  /** The path of a baseline file. Default: the key `baseline` of the configuration. */
  readonly baseline?: string;
  /** Where results and logs go. Default: a directory of the run's own under `results/`. */
  readonly out?: string;
}

/** What Vitest and `node:test` hand to a test, as far as it is used. */
export interface TestContext {
  skip?(why?: string): unknown;
}

/**
 * The body of a test that passes when every experiment does, for Vitest and `node:test` alike:
 * `test('survives a crash', { timeout: 120_000 }, chaosTest({ target: 'chaos.yaml', experiments: ['nodes'] }))`.
 * Whatever shows nothing fails it too; where nothing can be run, it is skipped.
 */
export function chaosTest(options: ChaosTestOptions): (context?: TestContext) => Promise<void> {
  return async (context) => {
    const { experiments = [], environment, seed, baseline } = options;
    const out = options.out ?? join('results', `test-${new Date().toISOString().replace(/[:.]/g, '-')}-${process.pid}`);
    const said: string[] = [];
    const { run } = await import('./commands/run.ts');
    const flags = {
      ...(await targetFlagsOf(options.target)),
      ...(environment === undefined ? {} : { env: environment }),
      ...(seed === undefined ? {} : { seed: String(seed) }),
      ...(baseline === undefined ? {} : { baseline }),
      out,
    };
    const names = experiments.map((one) => (typeof one === 'string' ? one : one.name));
    const code = await run(names, flags, quietIo(said), await cataloguesWith(options));

    const results = resultsIn(out);
    if (results === undefined) throw new Error(said.join('').trim() || `the run ended with exit code ${code}`);
    const details = categoriesOf(results).flatMap(({ details }) => details);
    const [first] = details;
    if (details.every(({ verdict }) => verdict === 'not-runnable') && context?.skip !== undefined) {
      context.skip(first?.reason);
      return;
    }
    if (code === 0) return;
    const failed = details.filter(({ verdict }) => verdict !== 'pass' && verdict !== 'not-runnable');
    const lines = failed.map(({ id, verdict, reason, replay }) => `${id}: ${verdict}: ${reason}\n  again: ${replay}`);
    throw new Error([...lines, `report: ${resolve(out, 'report.html')}`].join('\n'));
  };
}

const own = 'own-system';

async function targetFlagsOf(
  target: ChaosTestOptions['target'],
): Promise<{ readonly config?: string; readonly target?: string }> {
  if (typeof target !== 'string') return { target: own };
  return /\.(ya?ml|json)$/.test(target) ? { config: target } : { target };
}

async function cataloguesWith({ target, experiments = [] }: ChaosTestOptions) {
  const known = catalogues();
  const given = experiments.filter((one) => typeof one !== 'string');
  const system = typeof target === 'string' ? undefined : await exportedSystem({ default: target });
  const targets = system === undefined ? {} : { [own]: () => system };
  return { ...known, registry: overridden(known.registry, { name: CALLER, experiments: given, targets }) };
}

function resultsIn(out: string): ChaosTestResults | undefined {
  try {
    return JSON.parse(readFileSync(join(out, 'result.json'), 'utf8')) as ChaosTestResults;
  } catch {
    return undefined;
  }
}
