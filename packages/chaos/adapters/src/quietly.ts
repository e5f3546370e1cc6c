/** Runs an action whose failure must not reach the application or end the run. An error gives undefined. */
export function quietly<Result>(action: () => Result): Result | undefined {
  try {
    return action();
  } catch {
    return undefined;
  }
}
