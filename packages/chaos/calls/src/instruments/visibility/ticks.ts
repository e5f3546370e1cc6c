import { compare, lineOf, pairsIn, pathsIn } from '../effects/compare.ts';
import type { Fact } from '../effects/facts.ts';
import { Masks } from '../effects/masks.ts';
import type { Scenario } from '../harness/entry.ts';
import type { Sampling } from '../harness/sampler.ts';
import { sees } from '../trace/timers.ts';

/**
 * A timer that writes in every tick, as one that adds up a total does, has no call that tells of a request's work. So the stores tell:
 * a field that only the next tick changes is waited for, and one that every tick changes is masked.
 */
export async function observeTicks(context: Sampling, scenario: Scenario): Promise<void> {
  const { recorder, requester, application, sampler } = context;
  const entry = scenario.entries[0];
  const { calls, jobs } = await requester.profileOf(entry);
  const masks = new Masks(application.requests.ignore);
  const changedIn = (before: readonly Fact[], after: readonly Fact[]): readonly string[] =>
    pairsIn(compare(masks.linesOf(before), masks.linesOf(after))).flatMap((pair) =>
      pathsIn(pair).map((path) => `${lineOf(pair).name} ${path}`),
    );
  for (const timer of requester.gateBefore(entry) ? [] : recorder.timers) {
    const poll = timer.calls.find((one) => !one.isEmpty && calls.some((call) => call.isDurable && sees(one, call)));
    if (poll === undefined || !timer.calls.some(({ isDurable }) => isDurable)) continue;
    const execution = await sampler.begin(scenario);
    const afterTick = () => recorder.untilTick(timer).then(() => execution.observeStores());
    await recorder.untilTick(timer);
    await execution.send(0);
    if (jobs.length > 0) await execution.rest([0], true);
    const atOnce = await execution.observeStores();
    const first = await afterTick();
    const second = await afterTick();
    const ofEachTick = changedIn(first, second);
    const isAwaited = changedIn(atOnce, first).some((field) => !ofEachTick.includes(field));
    if (isAwaited) await requester.awaitTimer(entry, timer, poll);
    sampler.masks.learn([first, second]);
  }
}
