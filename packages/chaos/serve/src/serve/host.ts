import { fileLever, findLeftovers, isNothing, stateDirectory } from '@qflow/host';
import { undoLeftovers } from '@qflow/runner/leftovers';
import type { Io } from '@qflow/runner/terminal';
import type { Host } from './context.ts';
import { childJobs } from './jobs.ts';

export function realHost(io: Io): Host {
  const state = stateDirectory(io.environment);
  const leftovers = () => findLeftovers(state).leftovers.filter((one) => !isNothing(one));
  const warn = (line: string) => io.error(`Warning: ${line}\n`);
  return {
    startJob: childJobs(io),
    killSwitch: fileLever(state),
    recover: async (id) =>
      undoLeftovers(
        leftovers().filter(({ runId }) => runId === id),
        false,
        warn,
      ),
    runsWithLeftovers: () => leftovers().map(({ runId }) => runId),
    warn,
  };
}
