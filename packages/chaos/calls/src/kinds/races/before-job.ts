import type { Execution } from '../../instruments/harness/execution.ts';
import type { Sampling } from '../../instruments/harness/sampler.ts';
import { untilTrapped } from '../../instruments/harness/trapped.ts';
import { WAITS } from '../../instruments/trace/waits.ts';
import type { Hold } from './holds.ts';
import type { Interleaving } from './interleave.ts';
import type { Orders } from './orders.ts';
import { Script } from './script.ts';

/** Puts the job of the first request off, and lets it run while the second is held. Null: the call was not made. */
export async function holdWhileJobRuns(
  context: Sampling,
  execution: Execution,
  { entries, gate }: Orders,
  { point }: Hold,
): Promise<Interleaving | null> {
  const { recorder, requester, deferral } = context;
  const profile = await requester.profileOf(entries[0]);
  const first = await deferral.send(gate!, profile, execution.send);
  await recorder.rest(0);
  if (!deferral.isIntact) return null;
  const script = new Script(context, execution.words).request(0, first).calls(0).response(0, first);
  await recorder.aim(point, 'hold');
  const second = execution.send(1);
  if (!(await untilTrapped(context, point, second))) return null;
  script.request(1, second).calls(1);
  await deferral.resume();
  const isOver = () => requester.areJobsDone([first]) || recorder.quietMs > profile.quietMs;
  await script.hold(1, isOver, WAITS.hold.mostMs + profile.quietMs, 'a job to run beside a held request');
  await script.calls(0).release(1);
  const reply = await second;
  await recorder.rest(0);
  script.calls(1, 0).response(1, reply);
  await execution.rest();
  return { steps: await script.calls(0).steps, wait: undefined };
}
