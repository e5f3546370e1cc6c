// The files beside `CoverageSettings.logFile`, with which the tool steers the adapters.

/** Holds a 32-bit number for each of `FIELDS`, in the machine's byte order. Either side creates it, and only the tool sets them. */
export const stateFileOf = (logFile: string): string => `${logFile}.state`;

export const FIELDS = {
  /** Counts up before a reading. V8's counters are slow to read, so Node.js tells its functions only then. */
  asked: 0,
  /** Counts up after a reading. Python tells a function at its first call with each number. */
  read: 1,
  paused: 2,
} as const;

export type Field = keyof typeof FIELDS;

/** Holds an `Answer` as JSON, under the name `PID-THREAD`, for each thread that a reading has to wait for. */
export const answersFolderOf = (logFile: string): string => `${logFile}.answers`;

export interface Answer {
  readonly service: string;
  /** The log has all functions that began before the state got this number. */
  readonly asked: number;
}
