import { titleOfCommand } from '../../harness/commands.ts';
import type { Since } from '../../harness/since.ts';
import { meets } from '../../trace/timers.ts';
import { findWork, type Moment } from '../commands/search.ts';
import { isSkipped } from '../commands/subjects.ts';
import type { Recording } from './recording.ts';
import { readsBeside } from './subject.ts';
import { BACKGROUND, type Exchange } from './tape.ts';

/** The endpoints and commands whose cases run changed code: in their own requests, their reads, their jobs or a command's partners. */
export async function affectedIn(
  recording: Recording,
  moments: readonly Moment[],
  since: Since,
): Promise<ReadonlySet<string>> {
  const { instruments, traffic, paths } = recording;
  const partnersByCommand = new Map<string, readonly string[]>();
  for (const command of instruments.commands.names.filter((one) => !isSkipped(instruments, one))) {
    // Its own turn tells the obstacle.
    const work = since.selectsAll ? undefined : await findWork(instruments, command, moments).catch(() => undefined);
    since.note({ kind: 'request', endpoint: titleOfCommand(command) });
    partnersByCommand.set(titleOfCommand(command), work?.partners.map(({ moment }) => moment.next!.entry.name) ?? []);
  }
  since.log.pause();
  since.conclude(paths.all.map(({ endpoint }) => endpoint.name));

  const { background, timers } = instruments.recorder;
  const meetsBackground = ({ hasJobs, calls }: Exchange): boolean =>
    hasJobs || background.mayLeaveWork(calls) || timers.some((timer) => timer.calls.some((poll) => meets(poll, calls)));
  const byOthers = paths.all.filter(
    ({ sample }) =>
      [...traffic.readsOf(sample), ...readsBeside(recording, sample)].some(({ endpoint }) => since.selects(endpoint)) ||
      (since.selects(BACKGROUND) && meetsBackground(sample)),
  );
  return new Set([
    ...traffic.endpoints.map(({ name }) => name).filter(since.selects),
    ...byOthers.map(({ endpoint }) => endpoint.name),
    ...[...partnersByCommand].flatMap(([title, partners]) => ([title, ...partners].some(since.selects) ? title : [])),
  ]);
}
