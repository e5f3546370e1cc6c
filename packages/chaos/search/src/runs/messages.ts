import type { RunReport } from '@qflow/runner';

/** Back from it: what came of the order, or why it cannot be had. */
export type FromThread =
  | { readonly report: RunReport }
  | { readonly refused: { readonly where: string; readonly why: string } };
