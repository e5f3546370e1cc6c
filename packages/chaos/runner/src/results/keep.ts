import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { ReportFile, RunRecord } from '@qflow/report';
import { type RunHistory, recordsFolder } from './read.ts';
import type { RunDirectory } from './run-directory.ts';

/** What later runs know of a run, as a file of its directory. */
export const recordFile = (record: RunRecord): ReportFile => ({
  name: join(recordsFolder, `${record.id}.json`),
  content: `${JSON.stringify(record)}\n`,
});

/** Keeps what is known of the runs whose directory is taken over: a result may have no record beside it. */
export function keepRecords({ runs }: RunHistory, directory: RunDirectory): void {
  for (const { record } of runs.filter((run) => run.directory === directory.path)) {
    const file = recordFile(record);
    if (!existsSync(join(directory.path, file.name))) directory.write(file);
  }
}
