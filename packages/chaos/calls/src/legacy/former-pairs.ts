import type { Write } from '../model/exchange.ts';
import type { Meeting } from '../plan/meetings.ts';
import type { FormerTraffic } from './former-traffic.ts';

type FirstThatReplays = (alternatives: readonly Meeting[]) => Promise<Meeting | undefined>;

const isSame = (one: Meeting, other?: Meeting): boolean => one.first === other?.first && one.second === other?.second;

/** The pairs of one path, as 0.4.0 raced them. */
export class FormerPairs {
  readonly #former: FormerTraffic;
  readonly #firstThatReplays: FirstThatReplays;
  readonly #unchanged: Meeting[] = [];

  constructor(former: FormerTraffic, firstThatReplays: FirstThatReplays) {
    this.#former = former;
    this.#firstThatReplays = firstThatReplays;
  }

  /** Tells whether 0.4.0 raced these two requests, and whether it had today's names for both. */
  async recall(meeting: Meeting): Promise<{ readonly isFormer: boolean; readonly hasSameNames: boolean }> {
    const former = this.#former;
    const listed = former.meetings.find((all) => all.some((one) => isSame(one, meeting))) ?? [];
    const isFormer = isSame(meeting, await this.#firstThatReplays(listed));
    const hasSameNames =
      isFormer && [meeting.first, meeting.second].every((one) => former.nameOf(one) === one.endpoint);
    if (hasSameNames) this.#unchanged.push(meeting);
    return { isFormer, hasSameNames };
  }

  /** `--case` may name a pair that has another name now, or that runs with another path. */
  async *othersOf(sample: Write): AsyncIterable<Meeting> {
    const former = this.#former;
    for (const all of former.isSample(sample) ? former.meetings : []) {
      if (![all[0]!.first, all[0]!.second].some((one) => former.nameOf(one) === former.nameOf(sample))) continue;
      const meeting = await this.#firstThatReplays(all);
      if (meeting && !this.#unchanged.some((one) => isSame(one, meeting))) yield meeting;
    }
  }
}
