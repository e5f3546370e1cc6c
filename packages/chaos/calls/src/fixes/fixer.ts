/**
 * Tries to repair the findings of one entry, while its state can still be restored.
 *
 * Three holds of `POST /spend` have lost an update. `race-candidates.ts` proposes a lock on the read of the card, `trial.ts` has the
 * proxy add FOR UPDATE to that statement and runs the three cases again, and `wording.ts` tells the user which line to change.
 * The user's files never change, and only stores that the run rewinds get a repair.
 */
import { type FixChange, groupsOf, type TriedFix } from '@qflow/core';
import { uniq, uniqBy } from 'es-toolkit';
import type { Rerun } from '../cases/case.ts';
import type { Findings } from '../findings/findings.ts';
import { idOf } from '../findings/identity.ts';
import type { Occurrence } from '../findings/occurrence.ts';
import type { Instruments } from '../instruments/harness/instruments.ts';
import { type Call, isSame } from '../instruments/trace/call.ts';
import type { Candidate } from './candidate.ts';
import { candidatesOfFault } from './fault-candidates.ts';
import { contains, located } from './places.ts';
import { candidatesOfRace } from './race-candidates.ts';
import { checksBefore, withStaleRead } from './stale-read.ts';
import { type FailedCase, type Success, Trial } from './trial.ts';
import { sentenceOfFix } from './wording.ts';

/** By the id of a finding: the repair that has worked on all its cases so far, or null. */
export type Fixes = Map<string, { readonly name: string; readonly fix: TriedFix } | null>;

export interface Failed {
  readonly occurrence: Occurrence;
  readonly rerun: Rerun | undefined;
}

/** The failed cases of one finding that have the same requests and the same state. */
type OfPair = readonly [FailedCase, ...FailedCase[]];

/** A single run cannot show a failure that comes by chance, or one that only further reads reveal. */
export const canRerun = ({ violation }: Occurrence, rerun: Rerun | undefined): rerun is Rerun =>
  rerun?.scenario.origin.isRewound === true &&
  !rerun.scenario.origin.isFresh &&
  violation.rule !== 'unrepeated' &&
  !violation.isRaisedByRead;

export class Fixer {
  readonly #instruments: Instruments;
  readonly #findings: Findings;
  readonly #fixes: Fixes;
  readonly #isOver: () => boolean;

  /** @param isOver no further repair is tried */
  constructor(instruments: Instruments, findings: Findings, fixes: Fixes, isOver: () => boolean) {
    this.#instruments = instruments;
    this.#findings = findings;
    this.#fixes = fixes;
    this.#isOver = isOver;
  }

  async tryAll(failed: readonly Failed[]): Promise<void> {
    for (const cases of groupsOf(failed, ({ occurrence }) => idOf(occurrence))) {
      const id = idOf(cases[0].occurrence);
      if (this.#fixes.get(id) === null) continue;
      const usable = cases.flatMap(({ occurrence, rerun }) =>
        canRerun(occurrence, rerun) ? { occurrence, rerun } : [],
      );
      const found = usable.length === cases.length ? await this.#search(id, usable) : undefined;
      if (found !== undefined || !this.#isOver()) this.#note(id, found);
    }
  }

  /** The first kind of repair that works for every pair. */
  async #search(id: string, cases: readonly FailedCase[]) {
    const scenarios = cases.map(({ rerun }) => rerun.scenario);
    const pairs = groupsOf(cases.toSorted(byHold), ({ rerun }) => String(scenarios.indexOf(rerun.scenario)));
    const candidates: (readonly Candidate[])[] = [];
    for (const [first] of pairs) candidates.push(await this.#candidatesOf(first, this.#findings.staleReadOf(id)));
    const earlier = this.#fixes.get(id)?.name;
    const names = uniq(candidates[0]!.map(({ name }) => name))
      .filter((name) => name === (earlier ?? name))
      .filter((name) => candidates.every((own) => own.some((one) => one.name === name)));
    for (const name of names) {
      const successes: Success[] = [];
      for (const [place, pair] of pairs.entries()) {
        const named = candidates[place]!.filter((one) => one.name === name);
        const success = await this.#firstSuccess(id, named, pair);
        if (success === undefined) break;
        successes.push(success);
      }
      if (successes.length === pairs.length) return { name, fix: await this.#fixOf(successes) };
    }
    return undefined;
  }

  /** @param known the stale read of another case of the finding */
  async #candidatesOf({ occurrence, rerun }: FailedCase, known: Call | undefined): Promise<readonly Candidate[]> {
    const { hold } = rerun;
    if (hold === undefined) return candidatesOfFault(occurrence);
    const checks = checksBefore(occurrence, hold);
    const among = (read: Call | undefined) => checks.find((call) => read !== undefined && isSame(call, read));
    const stale =
      among(occurrence.staleRead?.call) ??
      among(known) ??
      among((await withStaleRead(occurrence, rerun)).staleRead?.call) ??
      checks.at(-1);
    return stale ? candidatesOfRace(occurrence, hold.held, stale, this.#instruments.stores.foreignKeys) : [];
  }

  async #firstSuccess(id: string, candidates: readonly Candidate[], pair: OfPair): Promise<Success | undefined> {
    for (const candidate of candidates) {
      if (this.#isOver()) break;
      const trial = new Trial(this.#instruments, candidate, pair);
      const success = await trial.run((other) => idOf(other) !== id && this.#findings.has(other));
      if (success !== undefined) return success;
    }
    return undefined;
  }

  async #fixOf(successes: readonly Success[]): Promise<TriedFix> {
    const fixes: TriedFix[] = [];
    for (const { changes, newErrors, names } of successes) {
      const own: FixChange[] = [];
      for (const change of changes) own.push(await located(change, names, this.#findings));
      fixes.push({ changes: own, newErrors: [...newErrors] });
    }
    return joined(fixes);
  }

  /** Another worker may have tried other cases of the finding meanwhile. */
  #note(id: string, found: { readonly name: string; readonly fix: TriedFix } | undefined): void {
    const earlier = this.#fixes.get(id);
    const works = found !== undefined && earlier !== null && found.name === (earlier ?? found).name;
    const fix = works ? joined([...(earlier ? [earlier.fix] : []), found.fix]) : undefined;
    this.#fixes.set(id, fix ? { name: found!.name, fix } : null);
    this.#findings.setFix(id, fix && { fix, cure: sentenceOfFix(fix) });
  }
}

/** The earliest hold first, since a repair has to come before it. */
function byHold(one: FailedCase, other: FailedCase): number {
  const placeOf = ({ occurrence, rerun: { hold } }: FailedCase): number =>
    hold ? occurrence.requests![hold.held]!.calls.findIndex((call) => isSame(call, hold.point)) : 0;
  return placeOf(one) - placeOf(other);
}

function joined(fixes: readonly TriedFix[]): TriedFix {
  const changes = uniqBy(
    fixes.flatMap((one) => one.changes),
    ({ call, ...rest }) => JSON.stringify(rest.line === undefined ? { call, ...rest } : rest),
  );
  const newErrors = uniq(fixes.flatMap((one) => one.newErrors ?? []));
  const widest = changes.filter((one) => !changes.some((other) => other !== one && contains(other, one)));
  return { changes: widest, ...(newErrors.length > 0 && { newErrors }) };
}
