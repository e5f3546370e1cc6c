/** What the kernel says of one process. */
export interface KernelView {
  readonly pid: number;
  readonly parent: number;
  /** The pid of the process that its group began with. */
  readonly group: number;
  /** One letter: R, S, D, T, t, Z, X, I. */
  readonly letter: string;
  /** A number that tells it from others that had or will have its pid. */
  readonly startTime: string;
}

/** The processes of this machine, as it tells of them. */
export interface ProcessTable {
  /** Present where a look at all processes is slow. Its result answers the calls that follow at once, so none of them blocks. */
  scan?(): Promise<void>;
  /** All processes as they were a moment ago, for a caller that polls. Undefined where no scan is that recent. */
  recent?(): readonly KernelView[] | undefined;
  /** The next look at all processes must be newer than the last `scan`. */
  forget?(): void;
  /** Null when there is none. One that has ended is there until its parent has taken note. */
  view(pid: number): KernelView | null;
  /** Every process, other users' too. Some milliseconds: not for what is asked all the time. */
  all(): readonly KernelView[];
  /** The pids of all, where these cost far less than their views. */
  pids?(): readonly number[];
  /** The name of a process's program, and that of the file that it runs, which may differ; none when it is gone. */
  namesOf(pid: number): readonly string[];
  /** Its arguments, with spaces between. Empty when it is gone, and where a system shows none of its variables. */
  commandLineOf(pid: number): string;
  /** A variable that it was started with; undefined when it has none, or is another user's. */
  variableOf(pid: number, variable: string): string | undefined;
  /** Every process of this user with this variable. */
  allWith(variable: string): readonly { readonly pid: number; readonly value: string }[];
  /** Differs after each start of the machine. */
  bootId(): string;
}
