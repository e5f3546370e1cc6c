/** A bug that no experiment was made for: a few characters of the engine changed, as others have reported it of systems like this. */
export interface UnplannedBug {
  readonly name: string;
  /** The part of the engine: a folder, or what a file is about. */
  readonly part: string;
  /** What goes wrong for whom. */
  readonly what: string;
  /** A published report of such a bug. */
  readonly like: string;
  /** Below the engine's sources. */
  readonly file: string;
  /** Text that stands in the file once, and what stands there instead. They differ only inside functions. */
  readonly change: readonly [sound: string, broken: string];
}
