import { type Checker, type DeedEvent, FINAL_READS, type History, isDeed, operations } from '@qflow/checkers';
import { messageOf } from '../cluster/bounded.ts';
import { NodeDidNotStart } from '../cluster/starting.ts';
import { diskEvents } from '../cluster/volumes.ts';
import type { CheckResult } from '../result/result.ts';
import { describeDiskEvent } from './disk-cause.ts';

type Fields = Readonly<Record<'node' | 'reason' | 'damage' | 'refusal' | 'failure', string>>;
const fieldsOf = ({ value }: DeedEvent): Fields => value as Fields;
const kinds: readonly string[] = Object.values(diskEvents);
const labels: Readonly<Record<string, string>> = { durability: 'lost data: ', safety: 'wrong data: ' };

/** The bearing of a run's disk faults on its verdict. Without any, it changes nothing. */
export class DiskEvidence {
  readonly #history: History;
  readonly #events: readonly DeedEvent[];
  /** The damage that may explain a failure, in order. */
  readonly #damage: readonly DeedEvent[];

  constructor(history: History) {
    this.#history = history;
    this.#events = history.events.filter((event): event is DeedEvent => isDeed(event) && kinds.includes(event.f));
    this.#damage = this.#events.filter((event) => describeDiskEvent(event) !== undefined && !this.#isRestored(event));
  }

  /** Why nothing can be blamed on the system, or null. */
  whyBroken(): string | null {
    const broken = this.#events.find(({ f }) => f === diskEvents.broken);
    return broken === undefined ? null : `the test disk of ${fieldsOf(broken).node} failed: ${fieldsOf(broken).reason}`;
  }

  /** A node's failure to start, with its cause. Without `error`: the first start that worked only after a repair. */
  failedStart(error: unknown): { readonly reason: string; readonly isLate: boolean } | undefined {
    if (error instanceof NodeDidNotStart) {
      return { reason: this.#describeRefusal(error.node, error.message), isLate: error.failure === 'late' };
    }
    if (error !== undefined) return { reason: messageOf(error), isLate: false };
    const repair = this.#events.find((event) => event.f === diskEvents.repaired && fieldsOf(event).damage === 'zeros');
    if (repair === undefined) return undefined;
    const { node, refusal, failure } = fieldsOf(repair);
    const reason = this.#describeRefusal(node, `Until the run cut the zeros off, ${refusal}`, repair.index);
    return { reason, isLate: failure === 'late' };
  }

  /** Adds the kind of failure and its cause. */
  explain<Check extends CheckResult>(check: Check, category: Checker['category']): Check {
    if (check.verdict === 'pass' || this.#damage.length === 0) return check;
    const label = labels[category ?? ''];
    const corruption = this.#damage.findLast(({ f }) => f === diskEvents.corrupted);
    if (check.verdict !== 'fail') {
      const isDetected = corruption !== undefined && category === 'durability' && this.#refusesFinalReads();
      return isDetected ? excused(check) : check;
    }
    if (corruption !== undefined && category !== undefined && label === undefined) return excused(check);
    const cause = corruption ?? this.#causeOf(check, category === 'durability');
    return { ...check, reason: `${label ?? ''}${check.reason}. ${describeDiskEvent(cause)}` };
  }

  /** A write is lost by the first damage after it. Any other failure shows after the last damage before it. */
  #causeOf({ evidence }: CheckResult, isLoss: boolean): DeedEvent {
    const { index = isLoss ? 0 : Number.POSITIVE_INFINITY } = Object(evidence[0]) as { readonly index?: number };
    const found = isLoss
      ? this.#damage.find((event) => event.index > index)
      : this.#damage.findLast((event) => event.index < index);
    return found ?? this.#damage.at(-1)!;
  }

  #describeRefusal(node: string, refusal: string, before = Number.POSITIVE_INFINITY): string {
    const cause = this.#damage.findLast((event) => fieldsOf(event).node === node && event.index < before);
    return cause === undefined ? refusal : `needs repair to start. ${describeDiskEvent(cause)}. ${refusal}`;
  }

  #isRestored(event: DeedEvent): boolean {
    if (event.f !== diskEvents.corrupted) return false;
    const next = this.#events.find((one) => one.index > event.index && fieldsOf(one).node === fieldsOf(event).node);
    return next?.f === diskEvents.repaired;
  }

  /** A timeout is no refusal: the machine may have been busy. */
  #refusesFinalReads(): boolean {
    const errors = operations(this.#history).flatMap(({ phase, completion }) =>
      phase === FINAL_READS ? (completion?.error ?? []) : [],
    );
    return errors.length > 0 && !errors.some((error) => /time(d )?out|within/i.test(error));
  }
}

const excused = <Check extends CheckResult>(check: Check): Check => ({
  ...check,
  verdict: 'inconclusive',
  reason: `${check.reason}, but refusing to serve corrupted data is no failure`,
  isSpare: true,
});
