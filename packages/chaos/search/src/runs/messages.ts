import type { RunReport } from '@qflow/runner';

/** From a thread to the command, which sends it one `RunOrder` at a time: what came of the order, or why it cannot be had. */
export type FromThread =
  { readonly report: RunReport } | { readonly refused: { readonly where: string; readonly why: string } };
