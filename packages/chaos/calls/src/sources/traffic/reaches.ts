import { readsBeside } from '../../engine/replay/subject.ts';
import { titleOfCommand } from '../../instruments/harness/commands.ts';
import { unlessInternal } from '../../instruments/harness/internal-error.ts';
import type { Since } from '../../instruments/harness/since.ts';
import { meets } from '../../instruments/trace/timers.ts';
import type { Reach } from '../../plan/filter.ts';
import type { Exchange } from '../../plan/model/exchange.ts';
import type { Path } from '../../plan/paths.ts';
import { findWork, type Moment } from '../commands/search.ts';
import { isSkipped } from '../commands/subjects.ts';
import { BACKGROUND } from './exchanges.ts';
import type { Recording } from './recording.ts';

/** For `--since`: the code that the cases of each endpoint and command run beside its own: reads, jobs, or a command's partners. */
export async function reachesIn(
  recording: Recording,
  moments: readonly Moment[],
  since: Since,
): Promise<readonly Reach[]> {
  const { instruments, traffic, paths } = recording;
  const ofCommands: Reach[] = [];
  for (const command of instruments.commands.names.filter((one) => !isSkipped(instruments, one))) {
    // Its own turn tells the reason.
    const work = since.selectsAll ? undefined : await findWork(instruments, command, moments).catch(unlessInternal);
    since.note({ kind: 'request', endpoint: titleOfCommand(command) });
    ofCommands.push({
      endpoint: titleOfCommand(command),
      uses: work?.partners.map(({ next }) => next.entry.name) ?? [],
    });
  }
  since.log.pause();
  since.conclude(paths.all.map(({ endpoint }) => endpoint.name));

  const { background, timers } = instruments.recorder;
  const meetsBackground = ({ hasJobs, calls }: Exchange): boolean =>
    hasJobs || background.mayLeaveWork(calls) || timers.some((timer) => timer.calls.some((poll) => meets(poll, calls)));
  const usedBy = ({ sample }: Path): readonly string[] => [
    ...[...traffic.readsOf(sample), ...readsBeside(recording, sample)].map(({ endpoint }) => endpoint),
    ...(meetsBackground(sample) ? [BACKGROUND] : []),
  ];
  return [
    ...traffic.endpoints.map(({ name }) => ({ endpoint: name, uses: [] })),
    ...paths.all.map((path) => ({ endpoint: path.endpoint.name, uses: usedBy(path) })),
    ...ofCommands,
  ];
}
