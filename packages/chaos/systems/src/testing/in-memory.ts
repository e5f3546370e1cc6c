import {
  ChaosTestSuite,
  type Client,
  type ClusterNode,
  type Environment,
  type Experiment,
  forTarget,
  memoryPlace,
  type Outcome,
  type Promises,
  type RunClock,
  settingsSchema,
} from '@qflow/core';
import { commonExperiments } from '@qflow/suites';
import { fakeEnvironment, fakeTarget } from '@qflow/testkit';
import { guaranteeExperiments } from '../experiments/guarantees.ts';
import { contextFor } from '../operations/context.ts';
import { type Operations, workloadsOf } from '../operations/operations.ts';
import { perform } from '../operations/perform.ts';
import { named, namingFor } from '../system/naming.ts';

const needFaults = ['recovered', 'replaced-for-good', 'serves-documents-apart'];

/**
 * Runs an experiment of the suite `distributed` on virtual time, without its faults. Resolves with "VERDICT: REASON".
 * @param system the operations of all nodes, or those of the node with an index
 */
export async function runInMemory(
  name: string,
  system: Operations<RunClock> | ((node: number) => Operations<RunClock>),
  promises: Promises = {},
  load: Partial<Experiment['workload']> = {},
): Promise<string> {
  const operationsAt = typeof system === 'function' ? system : () => system;
  const target = { ...fakeTarget, workloads: workloadsOf(operationsAt(0)), promises };
  const all = [...commonExperiments, ...guaranteeExperiments(target)];
  const written = forTarget(target, all.find((one) => one.name === `distributed/${name}`)!);
  const fake = fakeEnvironment();
  const naming = namingFor();

  function client({ index }: ClusterNode): Client {
    const context = contextFor(naming, index, promises);
    const apply: Client['apply'] = (operation) =>
      perform(operationsAt(index), fake.clock, operation, context).catch(
        (error): Outcome => ({ type: 'info', error: error.message }),
      );
    return named({ apply, close() {} }, naming);
  }
  const environment: Environment = {
    ...fake,
    deploy: async (request) => ({ ...(await fake.deploy(request)), client }),
  };
  const checks = written.checks.filter((check) => !needFaults.includes(check.name));
  const catalogue = [{ ...written, timeline: [], harmMs: 4_000, checks, workload: { ...written.workload, ...load } }];
  const fixed = { names: [written.name], seed: 1, runId: 'test', version: '0', reporters: [], place: memoryPlace() };
  const settings = settingsSchema.parse({});
  const results = await new ChaosTestSuite({ ...fixed, catalogue, environment, target, settings }).run();
  const { verdict, reason } = results.distributedSystem.details[0]!;
  return `${verdict}: ${reason}`;
}
