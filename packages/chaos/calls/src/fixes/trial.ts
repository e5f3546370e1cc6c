import type { TriedFix } from '@qflow/core';
import { traitsOf } from '@qflow/protocols';
import { uniq } from 'es-toolkit';
import type { Attempt, Rerun, RerunOptions } from '../cases/case.ts';
import { EditRefused } from '../cases/data.ts';
import type { Violation } from '../cases/violation.ts';
import type { Occurrence } from '../findings/occurrence.ts';
import type { Instruments } from '../instruments/harness/instruments.ts';
import { type Call, countOf, isAmong, isSame } from '../instruments/trace/call.ts';
import { isFailure } from '../judge/levels.ts';
import { type Candidate, type Change, firstStatementBeside, refusesLoser, repairOf } from './candidate.ts';
import { isStoppedAsSecond } from './stale-read.ts';

type NewError = NonNullable<TriedFix['newErrors']>[number];

export interface FailedCase {
  readonly occurrence: Occurrence;
  readonly rerun: Rerun;
}

/** A single run cannot show a failure that comes by chance, or one that only further reads reveal. */
export const canRerun = ({ violation }: Occurrence, rerun: Rerun | undefined): rerun is Rerun =>
  rerun?.scenario.origin.isRewound === true &&
  !rerun.scenario.origin.isFresh &&
  violation.rule !== 'unrepeated' &&
  !violation.isRaisedByRead;

export interface Success {
  readonly newErrors: readonly NewError[];
  /** Of its index, as the server spells them. */
  readonly names?: { readonly table: string; readonly columns: readonly string[] } | undefined;
}

/**
 * Applies one repair to the failed cases of one finding and one pair of requests. It works if three things hold:
 *
 * 1. Each of these cases passes, and the check that refuses in a serial order does so there too. With an index or SERIALIZABLE,
 *    the loser of a race may get their error instead.
 * 2. Further holds show no new failure, and not the finding. One follows the changed call, since a new lock may deadlock with one
 *    that the other request takes first. One follows the last commit before that call, where the race may begin already.
 *    On MySQL, one follows the first statement of the transaction, since its snapshot dates from there.
 * 3. The runs without a race or a fault end as before.
 */
export class Trial {
  readonly #instruments: Instruments;
  readonly #candidate: Candidate;
  readonly #cases: readonly [FailedCase, ...FailedCase[]];
  readonly #newErrors = new Set<NewError>();
  #names: Success['names'];
  /** A run has failed in another way than the finding does: by a time that no reference has shown to vary, or a lost connection. */
  #mayBeChance = false;

  constructor(instruments: Instruments, candidate: Candidate, cases: readonly [FailedCase, ...FailedCase[]]) {
    this.#instruments = instruments;
    this.#candidate = candidate;
    this.#cases = cases;
  }

  /** @param isOtherFinding whether a failure belongs to another finding, which the run has had without any repair */
  async run(isOtherFinding: (occurrence: Occurrence) => boolean): Promise<Success | undefined> {
    const { recorder } = this.#instruments;
    const once = () => recorder.underRepair(repairOf(this.#candidate), () => this.#runAll(isOtherFinding));
    const first = await once();
    if (first !== undefined || !this.#mayBeChance) return first;
    await this.#cases[0].rerun.relearn();
    return once();
  }

  async #runAll(isOtherFinding: (occurrence: Occurrence) => boolean): Promise<Success | undefined> {
    const [{ occurrence, rerun }] = this.#cases;
    const prepare = this.#indexOf(this.#candidate);
    for (const one of this.#cases) if (!this.#passes(await one.rerun.attempt({ prepare }))) return undefined;
    for (const hold of this.#furtherHolds()) {
      const attempt = await rerun.attempt({ prepare, hold });
      const isKnown = (violation: Violation) => isOtherFinding({ ...occurrence, violation, steps: attempt!.steps });
      if (!this.#passes(attempt, isKnown)) return undefined;
    }
    this.#mayBeChance = !(await rerun.keepsReferences(prepare));
    if (this.#mayBeChance) return undefined;
    return { newErrors: [...this.#newErrors], names: this.#names };
  }

  #furtherHolds() {
    const hasRun = (held: number, point: Call): boolean =>
      this.#cases.some(({ rerun: { hold } }) => hold?.held === held && isSame(hold.point, point));
    return (this.#cases[0].rerun.lanes ?? []).flatMap((held) => {
      const change = this.#candidate.changes.find(({ lane }) => lane === held);
      if (change === undefined) return [];
      const { call, request } = change;
      const commit = request.calls.slice(0, request.calls.indexOf(call)).findLast(({ isDurable }) => isDurable);
      const snapshot = traitsOf(call.protocol).keepsSnapshot ? firstStatementBeside(request, call) : undefined;
      return uniq([commit, snapshot, call]).flatMap((point) => (point && !hasRun(held, point) ? { held, point } : []));
    });
  }

  #passes(attempt: Attempt | null, isKnown = (_: Violation) => false): boolean {
    if (attempt === null || attempt.isSkipped || this.#bothPassCheck(attempt)) return false;
    return attempt.violations.filter(isFailure).every((violation) => {
      const error = this.#newErrorOf(violation, attempt);
      if (error !== undefined) this.#newErrors.add(error);
      if (error !== undefined || isKnown(violation)) return true;
      const isOdd = violation.mismatch !== undefined || attempt.steps.some(({ call }) => call?.outcome === 'broken');
      this.#mayBeChance = isOdd && violation.rule !== this.#cases[0].occurrence.violation.rule;
      return false;
    });
  }

  /** Whether both requests get past the check that stops the second of a serial order. A later check may then save only this data. */
  #bothPassCheck({ steps }: Attempt): boolean {
    const [{ occurrence }] = this.#cases;
    const { requests = [], callsAsSecond = [], violation } = occurrence;
    if (
      refusesLoser(this.#candidate) ||
      violation.rule === 'error-in-race' ||
      ![0, 1].every((lane) => isStoppedAsSecond(occurrence, lane))
    )
      return false;
    const written = requests.flatMap(({ calls }) => calls.flatMap(({ writes }) => writes));
    const reads = steps.flatMap(({ call }) =>
      call?.kind === 'read' && call.touches.some((table) => isAmong(table, written)) ? call : [],
    );
    return !requests.some(({ calls }, first) => {
      const serial = [...calls, ...callsAsSecond[1 - first]!];
      return reads.every((read) => countOf(read, calls) === 0 || countOf(read, reads) <= countOf(read, serial));
    });
  }

  #newErrorOf(violation: Violation, { steps }: Attempt): NewError | undefined {
    if (violation.rule !== 'error-in-race') return undefined;
    const sender = Number(violation.sender === 'B');
    const failed = steps.findLast(({ lane, call }) => lane === sender && call?.outcome === 'error')?.call;
    // The trace of MongoDB has no causes, and only the index can refuse an insert that has worked before.
    const isRefusedDocument = failed && traitsOf(failed.protocol).storesDocuments && failed.shape.startsWith('insert ');
    const { error = isRefusedDocument ? 'duplicate' : undefined } =
      steps.findLast(({ lane, call }) => lane === sender && call?.error)?.call ?? {};
    const has = (wanted: Change['kind']): boolean => this.#candidate.changes.some(({ kind }) => kind === wanted);
    if (error === 'duplicate' && has('unique-index')) return 'duplicate';
    // MySQL makes SERIALIZABLE from shared locks, so its conflicts are deadlocks. One retry serves both errors.
    const isConflict = error === 'serialization' || error === 'deadlock';
    return isConflict && has('serializable') ? 'serialization' : undefined;
  }

  /** The index lasts for one run, so that no rewind takes it for the application's own. */
  #indexOf({ changes }: Candidate): RerunOptions['prepare'] {
    const { call, columns } = changes.find(({ kind }) => kind === 'unique-index') ?? {};
    if (call === undefined || columns === undefined) return undefined;
    const [table = ''] = call.touches;
    return async () => {
      const index = await this.#cases[0].occurrence.subject?.addUniqueIndex?.(table, columns);
      if (index === undefined) throw new EditRefused([{ table }]);
      this.#names = index;
      // A transaction that a request has left open keeps its table locked.
      return {
        [Symbol.asyncDispose]: () => index.drop().catch(() => this.#instruments.processes.whileAllAreDown(index.drop)),
      };
    };
  }
}
