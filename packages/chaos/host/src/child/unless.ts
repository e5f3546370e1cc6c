// Files and processes of others may go at any moment, so many reads have a failure that is no error.

/** The result of `use`; undefined where it fails with one of these codes of the system. */
export function unless<Result>(codes: readonly string[], use: () => Result): Result | undefined {
  try {
    return use();
  } catch (thrown) {
    if (codes.includes(Object(thrown).code)) return undefined;
    throw thrown;
  }
}

/** The result of `use`; undefined where it fails for any reason. */
export function tried<Result>(use: () => Result): Result | undefined {
  try {
    return use();
  } catch {
    return undefined;
  }
}
