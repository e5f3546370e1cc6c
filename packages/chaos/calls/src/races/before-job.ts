import type { Gate } from '../harness/deferral.ts';
import type { Execution } from '../harness/execution.ts';
import type { Harness } from '../harness/harness.ts';
import { untilTrapped } from '../harness/trapped.ts';
import { type Interleaving, LONGEST_HOLD_MS, type Schedule } from './interleave.ts';
import { Script } from './script.ts';

/** Puts the job of the first request off, and lets it run while the second is held. Null: the call was not made. */
export async function holdWhileJobRuns(
  harness: Harness,
  execution: Execution,
  { pair, point }: Schedule,
  gate: Gate,
): Promise<Interleaving | null> {
  const { recorder, requester, deferral } = harness;
  const profile = await requester.profileOf(pair.requests[0]!.operation);
  const first = await deferral.send(gate, profile, () => execution.send(0));
  await recorder.rest(0);
  if (!deferral.isIntact) return null;
  const script = new Script(harness, execution.words).request(0, first).calls(0).response(0, first);
  await recorder.aim(point, 'hold');
  const second = execution.send(1);
  if (!(await untilTrapped(harness, point, second))) return null;
  script.request(1, second).calls(1);
  await deferral.resume();
  const isOver = () => requester.areJobsDone([first]) || recorder.quietMs > profile.quietMs;
  await script.hold(1, isOver, LONGEST_HOLD_MS + profile.quietMs, 'a job to run beside a held request');
  await script.calls(0).release(1);
  const reply = await second;
  await recorder.rest(0);
  script.calls(1, 0).response(1, reply);
  await execution.rest();
  return { steps: await script.calls(0).steps, wait: undefined };
}
