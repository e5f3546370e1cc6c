import { ChaosTestRunner, type Experiment, type Obstacle } from '@qflow/core';
import type { RunRequest } from './request.ts';

/** Those of the experiments that can be run with this system here, and why each of the others cannot. */
export async function fitting(
  request: Pick<
    RunRequest,
    'experiments' | 'environment' | 'target' | 'settings' | 'seed' | 'rules' | 'probes' | 'elsewhere'
  >,
): Promise<{ readonly experiments: readonly Experiment[]; readonly obstacles: readonly Obstacle[] }> {
  const runner = new ChaosTestRunner({ ...request, runId: 'fitting' });
  const obstacles = await Promise.all(request.experiments.map((experiment) => runner.obstacle(experiment)));
  const experiments = request.experiments.filter((_, place) => obstacles[place] === null);
  return { experiments, obstacles: obstacles.filter((one) => one !== null) };
}
