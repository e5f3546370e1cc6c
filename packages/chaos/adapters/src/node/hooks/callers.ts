/** The files of the present stack, innermost first, without the adapter. */
export function callers(depth = 12): string[] {
  const { prepareStackTrace, stackTraceLimit } = Error;
  Error.stackTraceLimit = depth;
  Error.prepareStackTrace = (_, sites) => sites.map((site) => site.getFileName());
  const names: unknown = new Error().stack;
  Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  // V8 gives plain text while it formats another stack.
  return Array.isArray(names) ? names.filter((name) => name && name !== __filename) : [];
}

export const isOfProject = (file: string): boolean => !/^node:|\/node_modules\//.test(file);
