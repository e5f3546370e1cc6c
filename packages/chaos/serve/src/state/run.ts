import { type ChaosVerdict, verdictSchema } from '@qflow/core';
import type { RunRecord } from '@qflow/report';
import * as z from 'zod';

/** A run as the API shows it. */
export const runSchema = z.object({
  id: z.string(),
  status: z.enum(['queued', 'running', 'finished']),
  verdict: verdictSchema.nullable().describe('The worst verdict of its experiments. Null until the run has finished.'),
  reason: z.string().nullable(),
  exitCode: z.number().nullable().describe('As that of "qflow-chaos run". Null if no process has reported one.'),
  experiments: z.array(z.string()),
  schedule: z.string().nullable(),
  startedBy: z.string(),
  abortedBy: z.string().nullable(),
  queuedAt: z.string(),
  startedAt: z.string().nullable(),
  finishedAt: z.string().nullable(),
});
export type Run = z.infer<typeof runSchema>;

export interface Outcome {
  readonly verdict: ChaosVerdict;
  readonly reason: string;
  readonly exitCode: number | null;
}

const worstFirst: readonly ChaosVerdict[] = ['fail', 'aborted', 'inconclusive', 'pass', 'not-runnable'];

export function outcomeOf({ experiments, exitCode }: RunRecord): Outcome {
  const [worst] = worstFirst.flatMap((verdict) => experiments.filter((one) => one.verdict === verdict));
  if (worst === undefined) return { verdict: 'inconclusive', reason: 'no experiment ran', exitCode };
  if (worst.verdict !== 'pass') return { verdict: worst.verdict, reason: `${worst.id}: ${worst.reason}`, exitCode };
  const reason = `${experiments.filter(({ verdict }) => verdict === 'pass').length} of ${experiments.length} passed`;
  // A pass here means exit code 0 there, also under `strict` and with leftovers.
  if (exitCode === 0) return { verdict: 'pass', reason, exitCode };
  return { verdict: 'inconclusive', reason: `${reason}, but the run ended with exit code ${exitCode}`, exitCode };
}
