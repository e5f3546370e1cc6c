import { fileURLToPath } from 'node:url';

/** Stacks and loaders name a file by its path or by its URL. */
export const pathOf = (name: string): string => (name.startsWith('file:') ? fileURLToPath(name) : name);

/** The present stack, innermost first, without the adapter. */
export function callSites(depth: number): NodeJS.CallSite[] {
  const { prepareStackTrace, stackTraceLimit } = Error;
  Error.stackTraceLimit = depth;
  Error.prepareStackTrace = (_, sites) => sites;
  const sites: unknown = new Error().stack;
  Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  // V8 gives plain text while it formats another stack.
  return Array.isArray(sites) ? sites.filter((site) => site.getFileName() && site.getFileName() !== __filename) : [];
}

/** The files of that stack. `depth` counts the frames of the adapter too. */
export const callers = (depth = 12): string[] => callSites(depth + 1).map((site) => site.getFileName()!);

export const isOfProject = (file: string): boolean => !/^node:|\/node_modules\//.test(file);
