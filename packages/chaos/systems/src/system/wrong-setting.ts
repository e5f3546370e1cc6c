/** A setting of a description that cannot be right. The runner shows it at the place of its key in the file. */
export class WrongSetting extends RangeError {
  /** From `target:` inwards, as in `['compose', 'project']`. */
  readonly path: readonly string[];
  readonly problem: string;

  constructor(path: readonly string[], problem: string) {
    super(`${path.join('.')}: ${problem}`);
    this.path = path;
    this.problem = problem;
  }
}
