import type { CoverageLine } from '../contract.ts';

/** The tool's end of `CoverageSettings.logFile`. */
export class CoverageLog {
  readonly path: string;

  constructor(stacksFile: string) {
    this.path = `${stacksFile}.coverage`;
  }

  /** The lines since the last call. */
  take(): readonly CoverageLine[] {
    return [];
  }
}
