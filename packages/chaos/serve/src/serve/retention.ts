import { lstatSync } from 'node:fs';
import { join } from 'node:path';
import { deleteRun, recordsIn } from '@qflow/runner/results';
import type { Run } from '../state/run.ts';
import type { Context } from './context.ts';

const DAY_MS = 86_400_000;

/** Deletes old runs that the audit log names. Runs of the command line, and files that no run wrote, stay. */
export function applyRetention({ setup, store, archive, host }: Context): void {
  const { runs = Number.POSITIVE_INFINITY, days = Number.POSITIVE_INFINITY } = setup.retention;
  const finished = [...store.runs.values()].filter(({ status }) => status === 'finished').reverse();
  const beyond = (newestFirst: readonly Run[]) =>
    newestFirst.filter(({ finishedAt }, rank) => rank >= runs || Date.now() - Date.parse(finishedAt!) > days * DAY_MS);
  // Runs that never started count apart, so that a cancelled queue displaces no result.
  const expired = [
    ...beyond(finished.filter(({ startedAt }) => startedAt !== null)),
    ...beyond(finished.filter(({ startedAt }) => startedAt === null)),
  ];
  if (expired.length === 0) return;

  const needed = new Set([...host.runsWithLeftovers(), ...[...store.pauses.values()].map(({ run }) => run)]);
  for (const { id, experiments } of expired.filter((run) => !needed.has(run.id))) {
    const folder = join(archive.results, id);
    const records = recordsIn(folder);
    const isTakenOver = records.some((record) => record.id !== id);
    if (isTakenOver || lstatSync(folder, { throwIfNoEntry: false })?.isSymbolicLink()) continue;
    try {
      deleteRun(folder, id, experiments);
      store.record('retention', { event: 'run-deleted', run: id });
    } catch (thrown) {
      host.warn(`run ${id} cannot be deleted: ${(thrown as Error).message}`);
    }
  }
}
