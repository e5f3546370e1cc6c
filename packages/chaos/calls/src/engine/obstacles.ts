import type { Instruments } from '../instruments/harness/instruments.ts';
import { type UntestedReason, untestedReasonOf } from '../plan/model/untested.ts';
import type { Source } from './source.ts';

/** Runs the work of one entry, and resolves with the reason why it has not got through. @throws where entries have no verdicts of their own */
export async function obstacleOf(
  { run, recorder }: Instruments,
  { coverage }: Source,
  work: () => Promise<void>,
): Promise<UntestedReason | undefined> {
  try {
    return void (await work());
  } catch (thrown) {
    if (coverage === undefined) throw thrown;
    run.signal.throwIfAborted();
    await recorder.tap.release('deliver');
    return untestedReasonOf(thrown);
  }
}
