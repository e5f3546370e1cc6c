import { announce, fileLever, findLeftovers, isNothing, reachOf, resumeRuns } from '@qflow/host';
import { undoLeftovers } from '@qflow/runner/leftovers';
import type { Io } from '@qflow/runner/terminal';
import type { Host } from './context.ts';
import { childJobs } from './jobs.ts';

export function realHost(io: Io): Host {
  const reach = reachOf(io.environment);
  const { state } = reach;
  announce(state, 'server');
  const killSwitch = fileLever(state);
  const leftovers = () => findLeftovers(state).leftovers.filter((one) => !isNothing(one));
  const warn = (line: string) => io.error(`Warning: ${line}\n`);
  return {
    startJob: childJobs(io),
    // A token gives no power over the machine: the server of root neither sets nor lifts the halt of all users.
    killSwitch: process.geteuid?.() === 0 ? killSwitch : { ...killSwitch, resume: () => resumeRuns(reach) },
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
