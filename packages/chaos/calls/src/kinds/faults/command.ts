import type { CaseStep } from '@qflow/core';
import { traitsOf } from '@qflow/protocols';
import type { Attempt } from '../../cases/case.ts';
import type { Violation } from '../../cases/violation.ts';
import { linesIn, storedIn } from '../../instruments/effects/compare.ts';
import { STEP } from '../../instruments/effects/facts.ts';
import type { Line } from '../../instruments/effects/masks.ts';
import { sendIntoTrap } from '../../instruments/harness/trapped.ts';
import type { Call } from '../../instruments/trace/call.ts';
import { followedUp, judgeSymptoms } from '../../judge/judge.ts';
import { judged } from '../attempts/judged.ts';
import { type Habits, leasesIn } from './command-habits.ts';
import { describeFault, isOfEntry, LANES, stepsOfRequest } from './inject.ts';
import type { FaultContext } from './model.ts';
import { type CallFault, isKill } from './plan.ts';
import { hangAt, sendAndRest, sendWithFault } from './write.ts';

export const LANES_OF_COMMAND = LANES.with(0, 'the command');

const isUnfinished = ({ rule }: Violation): boolean => ['stuck-retry', 'blocked-retry', 'lost-message'].includes(rule);

/** One fault at one call of a command. Its scheduler runs it again whatever its exit code was, so only the state after that counts. */
export async function faultCommand(
  context: FaultContext,
  { leases }: Habits,
  point: Call,
  fault: CallFault,
): Promise<Attempt | null> {
  const { sampler, plain, model, verifier, stores, recorder } = context;
  const execution = await sampler.begin(plain.scenario);
  const reply = await sendWithFault(context, execution, point, fault);
  if (reply === null) return null;
  const expected = model.expected();
  const command = isOfEntry(context, point) ? reply.entry.name : undefined;
  const { event, mark } = describeFault(context, point, fault, expected.calls, command);
  const steps: CaseStep[] = [...stepsOfRequest(context, reply, execution.words, mark)];
  const attempt = (violations: readonly Violation[]): Attempt => ({
    event,
    violations,
    steps,
    lanes: LANES_OF_COMMAND,
  });
  if (reply.meaning === 'timeout') return attempt(hangAt(point));

  async function look(): Promise<readonly Violation[]> {
    const changes = await stores.changes();
    // A lock that no run releases is left without a fault too. It shows in a run that never gets to its database.
    const isTurnedAway =
      stores.hasDatabase &&
      changes.some(({ expires }) => expires) &&
      recorder.trace.every(({ protocol }) => traitsOf(protocol).usuallyCaches);
    return judged(context, {
      of: 'command',
      runs: model.runs(),
      found: sampler.linesOf(await execution.observe()),
      point,
      isKill: isKill(fault),
      isLocked: isTurnedAway || leasesIn(changes).some((one) => !leases.includes(one)),
      code: execution.replyTo(0).code,
    });
  }
  steps.push({ lane: 0, kind: 'note', text: 'the next run' }, ...(await sendAndRest(context, execution)));
  let looks = 0;
  const lasting = await verifier.untilRight(async () => {
    if (execution.replyTo(0).meaning === 'timeout')
      return judgeSymptoms({ rule: 'hang', subject: 'the next run', sender: 'retry' });
    // The claim of the disturbed run may have expired by now.
    if (looks++ > 0 && (await look()).some(isUnfinished)) await sendAndRest(context, execution);
    return look();
  });
  const [first] = lasting;
  const isHonest = first?.rule === 'stuck-retry' && !isKill(fault) && (await hasNotedFailure(context, point, first));
  return attempt(isHonest ? [followedUp(first, { end: 'failure-noted' })] : lasting);
}

/** Whether a row has a value such as `failed`, which a sound run has neither at this call nor in the end. */
async function hasNotedFailure(
  context: FaultContext,
  point: Call,
  { mismatch }: Violation<'stuck-retry'>,
): Promise<boolean> {
  const { sampler, plain, recorder, model } = context;
  const { whole, grader } = model.expected();
  const valuesIn = (lines: readonly Line[]) =>
    storedIn(lines).flatMap(({ name, fields }) =>
      [...fields].flatMap(([path, text]) => (text.startsWith(STEP) ? [] : `${name} ${path} ${text}`)),
    );
  const unusual = valuesIn(mismatch.extra).filter((one) => !valuesIn(whole).includes(one));
  if (unusual.length === 0 || linesIn(mismatch).some((line) => grader.isInsistedOn(line))) return false;
  const passing: string[] = [];
  for (const action of ['hold-request', 'hold'] as const) {
    const execution = await sampler.begin(plain.scenario);
    const { request, isTrapped } = await sendIntoTrap(context, point, action, execution.send);
    if (!isTrapped) return false;
    passing.push(...valuesIn(sampler.linesOf(await execution.observeStores())));
    await recorder.tap.release('deliver');
    await request;
    await execution.rest();
  }
  // A claim also has a time or a token, which differs in each run. So no part of it may be left.
  return !unusual.some((one) => passing.includes(one)) && unusual.some((one) => /\s[a-z_]+$/i.test(one));
}
