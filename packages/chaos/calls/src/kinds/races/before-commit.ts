import type { Reply } from '../../instruments/harness/entry.ts';
import type { Execution } from '../../instruments/harness/execution.ts';
import type { Sampling } from '../../instruments/harness/sampler.ts';
import { sendIntoTrap } from '../../instruments/harness/trapped.ts';
import type { Call } from '../../instruments/trace/call.ts';
import { WAITS } from '../../instruments/trace/waits.ts';
import { Script } from './script.ts';

/**
 * Keeps a commit of the first entry from its database while the second entry runs, as a slow commit does.
 * The commit goes on once the second has ended, or waits. Null: that commit was not made.
 */
export async function runBeforeCommit(
  context: Sampling,
  execution: Execution,
  commit: Call,
): Promise<{ readonly script: Script; readonly early: Reply } | null> {
  const { recorder } = context;
  const { request, isTrapped } = await sendIntoTrap(context, commit, 'hold-request', () => execution.send(0));
  if (!isTrapped) return null;
  const script = new Script(context, execution.words).request(0, request).calls(0);
  const second = execution.sendWithoutRetries(1);
  second.catch(() => undefined);
  const hasEnded = (): boolean => execution.replies[1] !== undefined;
  const isOver = (): boolean => hasEnded() || recorder.quietMs > WAITS.hold.stalledMs;
  await script.hold(0, isOver, WAITS.hold.mostMs, 'work beside a held commit');
  const hadEnded = hasEnded();
  // Its last calls may have ended after the last reading.
  await recorder.rest(0);
  script.request(1, second).calls(1);
  if (hadEnded) script.response(1, await second);
  await script.release(0);
  const [reply, early] = await Promise.all([request, second]);
  await execution.rest();
  script.calls(0).response(0, reply);
  return { script: hadEnded ? script : script.response(1, early), early };
}
