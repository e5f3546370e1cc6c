import type { ChaosTestResults } from '@qflow/core';
import type { RunRecord } from '../history/record.ts';

/** One way to write a result down. A pure function: the same result gives the same bytes. */
export interface ReportFormat {
  readonly name: string;
  /**
   * The files of this format, to be written side by side into the run's directory. `earlier` are the runs before this one,
   * the oldest first, for formats that show how it went over time.
   */
  render(result: ChaosTestResults, earlier?: readonly RunRecord[]): readonly ReportFile[];
}

export interface ReportFile {
  /** A file name without folders. */
  readonly name: string;
  readonly content: string;
}
