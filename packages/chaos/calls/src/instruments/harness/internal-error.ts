/** The runtime throws these for mistakes in code. An obstacle in the application or its stores has another class. */
const ofRuntime = [TypeError, RangeError, ReferenceError, SyntaxError];

export const INTERNAL_ADVICE =
  'This is a defect of Qflow Chaos, and says nothing about the application. Please report it.';

/** Throws the error on, with the advice to report it where it is a defect of this tool. */
export function asAdvice(thrown: unknown): never {
  const internal = internalErrorIn(thrown);
  throw internal === undefined ? thrown : new Error(`${internal}. ${INTERNAL_ADVICE}`);
}

/** For a `catch` that goes on after any obstacle. A defect of this tool is none, and is thrown on. */
export function unlessInternal(thrown: unknown): undefined {
  if (internalErrorIn(thrown) !== undefined) throw thrown;
}

/** One line for a defect of this tool, also where it is the cause of another error. */
export function internalErrorIn(thrown: unknown): string | undefined {
  if (!(thrown instanceof Error)) return undefined;
  if (!ofRuntime.some((kind) => thrown instanceof kind)) return internalErrorIn(thrown.cause);
  const [, place] = /^ +at .*?([^/\\]+:\d+:\d+)/m.exec(thrown.stack ?? '') ?? [];
  return `internal error${place === undefined ? '' : ` at ${place}`}: ${thrown.name}: ${thrown.message}`;
}
