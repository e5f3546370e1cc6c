import { type Checker, type FaultEvent, FINAL_READS, type History, isFaultEvent, operations } from '@qflow/checkers';
import { messageOf } from '../../cluster/bounded.ts';
import { causeOf } from '../../cluster/migrate-cause.ts';
import { NodeDidNotStart } from '../../cluster/starting.ts';
import { diskEvents } from '../../cluster/volumes.ts';
import type { CheckResult } from '../../result/result.ts';
import { adviceAfter, describeDiskEvent } from './disk-cause.ts';

type Fields = Readonly<Record<'node' | 'reason' | 'damage' | 'refusal' | 'failure', string>>;
const fieldsOf = ({ value }: FaultEvent): Fields => value as Fields;
const kinds: readonly string[] = Object.values(diskEvents);

interface FailedStart {
  readonly reason: string;
  readonly advice?: string;
  readonly isLate: boolean;
}

function subjectOf(
  { name, evidence }: CheckResult,
  checkers: readonly Checker[],
): 'lost data' | 'wrong data' | 'service' | 'other' {
  // The evidence of an altered value has the value that was `found`.
  if (evidence.some((line) => 'found' in Object(line))) return 'wrong data';
  // The framework's own checks are all about service.
  const { category } = checkers.find((checker) => checker.name === name) ?? { category: 'recovery' };
  if (category === 'durability' || evidence.some((line) => 'lostWrites' in Object(line))) return 'lost data';
  return category === undefined || category === 'safety' ? 'other' : 'service';
}

function adviceOf(cause: FaultEvent): { readonly advice?: string } {
  const advice = adviceAfter(cause);
  return advice === undefined ? {} : { advice };
}

/** The bearing of a run's disk faults on its verdict. Without any, it changes nothing. */
export class DiskEvidence {
  readonly #history: History;
  readonly #events: readonly FaultEvent[];
  /** The damage that may explain a failure, in order. */
  readonly #damage: readonly FaultEvent[];

  constructor(history: History) {
    this.#history = history;
    this.#events = history.events.filter(
      (event): event is FaultEvent => isFaultEvent(event) && kinds.includes(event.f),
    );
    this.#damage = this.#events.filter((event) => describeDiskEvent(event) !== undefined && !this.#isRestored(event));
  }

  /** Why nothing can be blamed on the system, or null. */
  whyBroken(): string | null {
    const broken = this.#events.find(({ f }) => f === diskEvents.broken);
    return broken === undefined ? null : `the test disk of ${fieldsOf(broken).node} failed: ${fieldsOf(broken).reason}`;
  }

  /** A node's failure to start, with its cause. Without `error`: the first start that worked only after a repair. */
  failedStart(error: unknown): FailedStart | undefined {
    if (error instanceof NodeDidNotStart) {
      const isCorrupted = this.#damage.some(
        (one) => one.f === diskEvents.corrupted && fieldsOf(one).node === error.node,
      );
      if (isCorrupted) return undefined;
      return { ...this.#describeRefusal(error.node, error.message), isLate: error.failure === 'late' };
    }
    if (error !== undefined) return { reason: messageOf(error), isLate: false };
    const repair = this.#events.find((event) => event.f === diskEvents.repaired && fieldsOf(event).damage === 'zeros');
    if (repair === undefined) return undefined;
    const { node, refusal, failure } = fieldsOf(repair);
    const described = this.#describeRefusal(node, `Until the run cut the zeros off, ${refusal}`, repair.index);
    return { ...described, isLate: failure === 'late' };
  }

  /** Adds the kind of each failure, its cause and advice. */
  explain<Check extends CheckResult>(
    checks: readonly Check[],
    checkers: readonly Checker[],
    isOnlyCause = true,
  ): readonly Check[] {
    if (this.#damage.length === 0) return checks;
    const corruption = this.#damage.findLast(({ f }) => f === diskEvents.corrupted);
    const wrong = checks.find((check) => check.verdict === 'fail' && subjectOf(check, checkers) === 'wrong data');
    return checks.map((check) => {
      const subject = subjectOf(check, checkers);
      if (check.verdict === 'pass') return check;
      if (check.verdict !== 'fail') {
        return corruption && subject === 'lost data' && this.#refusesFinalReads() ? excused(check) : check;
      }
      const isRefusal = subject === 'service' || check.evidence.some((line) => Object(line).isRefusal === true);
      if (corruption && isRefusal) return excused(check);
      // A generated scenario has other faults too, so only a loss points to the disk.
      if (!isOnlyCause && !subject.endsWith('data')) return check;
      const cause = corruption ?? this.#causeOf(check, subject === 'lost data');
      // An altered value is also missing, but the alteration is the finding.
      const label = corruption && subject === 'lost data' && wrong ? `wrong data: ${wrong.reason}; ` : `${subject}: `;
      const reason = `${subject.endsWith('data') ? label : ''}${check.reason}. ${describeDiskEvent(cause)}`;
      return { ...check, reason, ...adviceOf(cause) };
    });
  }

  /** The latest lost write points to the first damage after it. Any other failure points to the last damage before it. */
  #causeOf({ evidence }: CheckResult, isLoss: boolean): FaultEvent {
    const last = this.#damage.at(-1)!;
    const lines = evidence.map((line) => Object(line) as { readonly type?: string; readonly index: number });
    if (!isLoss) return this.#damage.findLast(({ index }) => index < (lines[0]?.index ?? 0)) ?? last;
    const writes = lines.filter(({ type, index }) => type === 'invoke' && index < last.index);
    return this.#damage.find(({ index }) => writes.every((write) => write.index < index)) ?? last;
  }

  #describeRefusal(node: string, refusal: string, before = Number.POSITIVE_INFINITY): Omit<FailedStart, 'isLate'> {
    const cause = this.#damage.findLast((event) => fieldsOf(event).node === node && event.index < before);
    if (cause === undefined) return { reason: refusal };
    return { reason: `needs repair to start. ${describeDiskEvent(cause)}. ${refusal}`, ...adviceOf(cause) };
  }

  #isRestored(event: FaultEvent): boolean {
    if (event.f !== diskEvents.corrupted) return false;
    const next = this.#events.find((one) => one.index > event.index && fieldsOf(one).node === fieldsOf(event).node);
    return next?.f === diskEvents.repaired;
  }

  /** A timeout is no refusal: the machine may have been busy. */
  #refusesFinalReads(): boolean {
    const causes = operations(this.#history).flatMap(({ phase, completion }) =>
      phase === FINAL_READS ? (causeOf(completion ?? {}) ?? []) : [],
    );
    return causes.length > 0 && !causes.includes('timeout');
  }
}

const excused = <Check extends CheckResult>(check: Check): Check => ({
  ...check,
  verdict: 'inconclusive',
  reason: `${check.reason}, but refusing to serve corrupted data is no failure`,
  isSpare: true,
});
