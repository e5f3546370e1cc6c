/** What the command asks of the process that it runs in, so that tests can stand in for it. */
export interface Io {
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Relative paths start here. */
  readonly workingDirectory: string;
  readonly colors: boolean;
  out(text: string): void;
  error(text: string): void;
  /** A run has written its result into this directory. It is for a command that judges the runs of another. */
  onResult?(directory: string): void;
  /** Columns of the terminal behind `out`, or undefined where there is none. */
  columns(): number | undefined;
  /** What a thread executes that runs in simulation; absent: such runs take place in this thread, one after the other. */
  readonly threadProgram?: URL;
  /** Simulated runs take place in this thread all the same: of threads that are ended, nobody learns what they ran. */
  readonly runsInPlace?: true;
  /** Calls `heard` for each signal that asks to end; the returned function takes it back. */
  onSignal(heard: (signal: EndingSignal) => void): () => void;
}

export type EndingSignal = 'SIGINT' | 'SIGTERM' | 'SIGHUP';
