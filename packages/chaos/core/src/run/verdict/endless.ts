import { type History, isNodeEvent } from '@qflow/checkers';
import type { CheckResult } from '../../result/result.ts';

/** The framework's check that a simulated run comes to an end. It stands in the result where one did not. */
export const TERMINATES = 'terminates';

/** An environment has abandoned a run that made no progress. */
export class NeverEnds extends Error {
  override readonly name = 'NeverEnds';
  /** The stack of the code that was running, innermost frame first. */
  readonly frames: readonly string[];

  constructor(message: string, frames: readonly string[]) {
    super(message);
    this.frames = frames;
  }
}

/** The failure of a run that was abandoned, or in which a node was stopped for endless events. */
export function endlessRunIn({ events }: History, cut: unknown): CheckResult | undefined {
  if (cut instanceof NeverEnds) return failure(cut.message, cut.frames);
  for (const event of events) {
    if (!isNodeEvent(event) || event.event !== 'died') continue;
    const { message, frames } = (event.value ?? {}) as Partial<Pick<NeverEnds, 'message' | 'frames'>>;
    if (Array.isArray(frames)) return failure(`${event.node} was stopped, since ${message}`, frames);
  }
  return undefined;
}

const failure = (message: string, frames: readonly string[]): CheckResult => ({
  name: TERMINATES,
  verdict: 'fail',
  reason: [`the run never ends: ${message}`, ...frames].join('\n    '),
  evidence: [{ stack: [...frames] }],
});
