import type { Pair, Subject, TwoItems } from '../../cases/subject.ts';
import { alone, NotServed } from '../../harness/entry.ts';
import { callsOf } from '../../harness/sampler.ts';
import { type Outline, outlineOf } from '../../kinds/kind.ts';
import type { PairOutline } from '../../races/holds.ts';
import { hasData } from '../../trace/point.ts';
import { controlReplays } from './controls.ts';
import { type Endpoint, isSuccess, type Write } from './endpoints.ts';
import type { Meeting } from './meetings.ts';
import type { Recording } from './recording.ts';
import type { Exchange } from './tape.ts';

/** Makes a subject of each endpoint. Many share a read or a set-up, and the first to ask for one gets its cases. */
export class Subjects {
  readonly #recording: Recording;
  readonly #owners = new Map<string, Write>();

  constructor(recording: Recording) {
    this.#recording = recording;
  }

  /** @param meetings lists of alternatives */
  of({ name, exchanges }: Endpoint, sample: Write, meetings: readonly (readonly Meeting[])[]): Subject {
    const { replayer } = this.#recording;
    const scenario = alone(replayer.entryOf(sample));
    const firstThatReplays = (candidates: readonly Meeting[]) => this.#firstThatReplays(candidates);
    return {
      name,
      scenario,
      verify: () => controlReplays(this.#recording, scenario, sample),
      async *pairs() {
        const { origin, entries } = scenario;
        yield { names: [name, 'its duplicate'], origin, entries: [...entries, ...entries], held: [0] };
        for (const candidates of meetings) yield* await firstThatReplays(candidates);
      },
      twoItems: () => this.#readsOfTwoItems(sample).map(([own, other]) => this.#twoItemsOf(sample, own, other)),
      read: () => this.#faultedRead(sample).map((read) => replayer.readOf(read, sample))[0],
      firstUse: (plain) => {
        // A rewind brings back a first use that the stores decide on. One that the server remembers needs a restart.
        const [first, ...later] = exchanges.filter(isSuccess);
        const known = new Set([...later, ...callsOf(plain)].flatMap(({ touches }) => touches));
        const isOwn = (table: string): boolean => !known.has(table) && this.#owns(sample, `first use ${table}`);
        return { calls: first!.calls.filter(({ touches, isOfJob }) => !isOfJob && touches.some(isOwn)), tables: [] };
      },
    };
  }

  /** From the recorded calls, so that a trial replays nothing. */
  outlineOf({ name }: Endpoint, sample: Write, meetings: readonly (readonly Meeting[])[]): Outline {
    const { instruments, traffic } = this.#recording;
    // A refused request has stopped before its writes.
    const callsIn = (one: Exchange) => (isSuccess(one) ? one : (traffic.endpointOf(one).sample ?? one)).calls;
    const pairOf = (both: readonly Exchange[], held: Pair['held']): PairOutline => ({
      names: [both[0]!.endpoint, both[1]!.endpoint],
      first: both[0]!.endpoint,
      calls: both.map(callsIn),
      held,
    });
    return {
      ...outlineOf(instruments.application, name, sample.calls),
      pairs: [pairOf([sample, sample], [0]), ...meetings.map(([one]) => pairOf([one!.first, one!.second], [0, 1]))],
      twoItems: this.#readsOfTwoItems(sample).map(([{ endpoint, calls }]) => ({ name: endpoint, calls })),
      read: this.#faultedRead(sample).flatMap(({ calls }) => calls.filter(hasData)),
    };
  }

  #owns(write: Write, shared: string): boolean {
    if (!this.#owners.has(shared)) this.#owners.set(shared, write);
    return this.#owners.get(shared) === write;
  }

  #faultedRead(write: Write): readonly Exchange[] {
    const best = this.#recording.traffic.readsOf(write).slice(-1);
    return best.filter(({ endpoint }) => this.#owns(write, `faults ${endpoint}`));
  }

  /** The reads of a write, each with a recorded read of its endpoint for another item or user. */
  #readsOfTwoItems(write: Write): readonly (readonly [Exchange, Exchange])[] {
    const { traffic } = this.#recording;
    const addressOf = ({ request: { url, headers } }: Exchange) => `${url} ${headers.authorization} ${headers.cookie}`;
    return traffic.readsOf(write).flatMap((own) => {
      const other = traffic.tape.find(
        (one) => one.endpoint === own.endpoint && isSuccess(one) && addressOf(one) !== addressOf(own),
      );
      return other && this.#owns(write, `races ${own.endpoint}`) ? [[own, other] as const] : [];
    });
  }

  #twoItemsOf(write: Write, own: Exchange, other: Exchange): TwoItems {
    const { instruments, replayer } = this.#recording;
    const entries = [own, other].map((read) => replayer.readOf(read, write));
    return {
      name: own.endpoint,
      subject: own.endpoint,
      async fresh() {
        const state = await entries[Number(other.place > own.place)]!.origin.restore(entries);
        const [read, readOther] = entries.map((one) => () => instruments.requester.send(() => one.invoke(state, 0)));
        return { words: state.words, held: read!, read: read!, readOther: readOther! };
      },
    };
  }

  /** The second request has to succeed, and to change something, without the first. */
  async #firstThatReplays(candidates: readonly Meeting[]): Promise<readonly Pair[]> {
    const { instruments, replayer } = this.#recording;
    for (const { first, second } of candidates) {
      const [one, other] = [replayer.entryOf(first), replayer.entryOf(second, first)];
      try {
        if (!(await instruments.requester.profileOf(other)).calls.some(({ isDurable }) => isDurable)) continue;
        await instruments.requester.profileOf(one);
      } catch (thrown) {
        if (thrown instanceof NotServed) continue;
        throw thrown;
      }
      const names = [one.name, one.name === other.name ? `another ${other.name}` : other.name] as const;
      return [{ names, origin: one.origin, entries: [one, other], held: [0, 1] }];
    }
    return [];
  }
}
