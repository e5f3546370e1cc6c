/** A first description of a project, for `init` to write. */
export interface Proposal {
  /** One sentence for the console: the source, and the findings. */
  readonly found: string;
  /** The lines under `target:` that say how the application runs, without indentation. */
  readonly hosting: readonly string[];
}

/**
 * Null where the project has nothing of this kind.
 * @param fromFile the way from the configuration file to the project; empty where it lies in it
 */
export type Proposer = (project: string, fromFile: string) => Proposal | null;
