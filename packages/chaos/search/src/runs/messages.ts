import type { RunOrder, RunReport } from '@qflow/runner';

/** From the command to a thread that runs: one at a time. */
export type ToThread = RunOrder;

/** Back from it: what came of the order, or why it cannot be had. */
export type FromThread =
  | { readonly report: RunReport }
  | { readonly refused: { readonly where: string; readonly why: string } };
