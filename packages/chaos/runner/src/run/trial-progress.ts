import { type ConsoleReporter, duration } from '@qflow/report';
import type { Invocation } from './mode.ts';

/** A log names a step that takes so long. */
const SLOW_STEP_MS = 3_000;

/**
 * Shows the step of the trial: as the status on a terminal, and as a line in a log where it is slow.
 * @param only stands for all steps
 */
export function trialProgress(
  { note, show }: Pick<ConsoleReporter, 'note' | 'show'>,
  { flags, io }: Invocation,
  only?: string,
) {
  let step = { text: only ?? 'Trial: deploying', sinceMs: performance.now(), isNoted: false };
  function tick(): void {
    const tookMs = performance.now() - step.sinceMs;
    if (!step.isNoted && (flags.verbose || (io.columns() === undefined && tookMs >= SLOW_STEP_MS))) {
      step.isNoted = true;
      note(step.text);
    }
    show(tookMs < 1_000 ? step.text : `${step.text} · ${duration(Math.floor(tookMs / 1_000) * 1_000)}`);
  }
  const ticking = setInterval(tick, 1_000).unref();
  tick();
  return {
    onStep(text: string): void {
      if (only === undefined) step = { text: `Trial: ${text}`, sinceMs: performance.now(), isNoted: false };
      tick();
    },
    end(): void {
      clearInterval(ticking);
      if (io.columns() !== undefined) show('');
    },
  };
}
