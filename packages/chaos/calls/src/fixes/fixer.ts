/**
 * Tries to repair the findings of one entry, while its state can still be restored.
 *
 * Three holds of `POST /spend` have lost an update. `race-candidates.ts` proposes a lock on the read of the card, and `places.ts` finds a
 * line for it that only this entry runs. `trial.ts` has the proxy add FOR UPDATE to that statement, and runs the three cases again.
 * A repair that works is then tried on the entry's other findings, and each finding gets the one that serves the most.
 * The user's files never change, and only stores that the run rewinds get a repair.
 */
import { groupsOf, type NotTried, type TriedFix } from '@qflow/core';
import { maxBy, uniq } from 'es-toolkit';
import type { Rerun } from '../cases/case.ts';
import type { Findings, Tried } from '../findings/findings.ts';
import { idOf } from '../findings/identity.ts';
import type { Occurrence } from '../findings/occurrence.ts';
import type { Instruments } from '../instruments/harness/instruments.ts';
import { type Call, isSame } from '../instruments/trace/call.ts';
import { type Candidate, carriedOver, refusesLoser } from './candidate.ts';
import { candidatesOfFault } from './fault-candidates.ts';
import { fixOf, joined } from './fix.ts';
import { mayReverseLockOrder, outsideCallIn } from './hazards.ts';
import { type Code, type PlacedCandidate, Places } from './places.ts';
import { acceptsNewErrors, candidatesOfRace } from './race-candidates.ts';
import { checkAfter, checksBefore, withStaleRead } from './stale-read.ts';
import { canRerun, type FailedCase, type Success, Trial } from './trial.ts';
import { adviceAroundCall, adviceOnLockOrder, notTried, overOutsideCall, sentenceOfFix } from './wording.ts';

/** By the id of a finding: the repair that has worked on all its cases so far, or null. */
export type Fixes = Map<string, { readonly name: string; readonly fix: TriedFix } | null>;

export interface Failed {
  readonly occurrence: Occurrence;
  readonly rerun: Rerun | undefined;
}

/** The knowledge that all workers share. */
interface Shared extends Pick<Code, 'sendersOf'> {
  readonly fixes: Fixes;
}

/** The failed cases of one finding that have the same requests and the same state. */
type OfPair = readonly [FailedCase, ...FailedCase[]];

/** A repair that has worked on all pairs of a finding. */
interface Working extends Candidate {
  fix: TriedFix;
}

/** The search for the fix of one finding. */
interface Search {
  readonly id: string;
  readonly pairs: readonly OfPair[];
  readonly working: Working[];
  /** By pair. */
  readonly candidates: (readonly Candidate[])[];
  /** The most telling reason so far why it has none. */
  ending: Tried & { readonly notTried: NotTried };
}

const LEAST_TELLING_FIRST: readonly NotTried['cause'][] = [
  'no-repair',
  'still-fails',
  'outside-call',
  'no-time',
  'shared-code',
  'lock-order',
];

export class Fixer {
  readonly #instruments: Instruments;
  readonly #findings: Findings;
  readonly #shared: Shared;
  readonly #hasTime: () => boolean;

  constructor(instruments: Instruments, findings: Findings, shared: Shared, hasTime: () => boolean) {
    this.#instruments = instruments;
    this.#findings = findings;
    this.#shared = shared;
    this.#hasTime = hasTime;
  }

  async tryAll(failed: readonly Failed[]): Promise<void> {
    const searches = groupsOf(failed, ({ occurrence }) => idOf(occurrence))
      .filter(([first]) => this.#shared.fixes.get(idOf(first.occurrence)) !== null)
      .map(searchOf);
    const repeatable = searches.filter(({ pairs }) => pairs.length > 0);
    await this.#tryRound(repeatable, (name) => name !== 'serializable');
    await this.#tryRound(
      // Locks in a fixed order are the smaller change.
      repeatable.filter(({ working, ending }) => working.length === 0 && ending.notTried.cause !== 'lock-order'),
      (name) => name === 'serializable',
    );
    const servedBy = (repair: Working): number => searches.filter(({ working }) => working.includes(repair)).length;
    for (const search of searches) this.#note(search, maxBy(search.working, servedBy));
  }

  /** A finding gets a repair of its own only if no earlier one works on it. */
  async #tryRound(searches: readonly Search[], isDue: (name: string) => boolean): Promise<void> {
    for (const search of searches) {
      const own = search.working.length > 0 ? undefined : await this.#findRepair(search, isDue);
      if (own === undefined) continue;
      search.working.push(own);
      for (const other of searches) if (other !== search) await this.#carryOver(own, other);
    }
  }

  /** The first kind of repair that works for every pair. */
  async #findRepair(search: Search, isDue: (name: string) => boolean): Promise<Working | undefined> {
    const { id, pairs } = search;
    const { candidates } = search;
    for (const pair of pairs.slice(candidates.length)) candidates.push(await this.#candidatesOfPair(pair, id));
    const names = uniq(candidates[0]!.map(({ name }) => name))
      .filter((name) => isDue(name) && this.#mayServe(id, name))
      .filter((name) => candidates.every((own) => own.some((one) => one.name === name)));
    for (const name of names) {
      const found: (PlacedCandidate & { readonly fix: TriedFix })[] = [];
      for (const [place, pair] of pairs.entries()) {
        const named = candidates[place]!.filter((one) => one.name === name);
        const one = await this.#firstWorking(search, named, pair);
        if (one === undefined) break;
        found.push(one);
      }
      if (found.length < pairs.length) continue;
      const changes = found.flatMap((one) => one.changes);
      const fix = joined(found.map((one) => one.fix));
      if (!changes.some(({ isMisplaced }) => isMisplaced)) return { name, changes, fix };
      // Without its lines, a repair in a middleware is worse advice than the cause.
      const cure = changes.every(({ line, last, until }) => line && (!last || until)) && { cure: sentenceOfFix(fix) };
      end(search, { ...cure, notTried: notTried('shared-code') });
    }
    return undefined;
  }

  /** A hold of a request that only writes shows no stale read, so a later case may have to. */
  async #candidatesOfPair(pair: OfPair, id: string): Promise<readonly Candidate[]> {
    for (const one of pair) {
      const candidates = await this.#candidatesOf(one, id);
      if (candidates.length > 0) return candidates;
    }
    return [];
  }

  async #candidatesOf({ occurrence, rerun }: FailedCase, id: string): Promise<readonly Candidate[]> {
    const { hold } = rerun;
    if (hold === undefined) return candidatesOfFault(occurrence);
    const checks = checksBefore(occurrence, hold);
    const among = (read: Call | undefined) => checks.find((call) => read !== undefined && isSame(call, read));
    const stale =
      among(occurrence.staleRead?.call) ??
      among(this.#findings.staleReadOf(id)) ??
      among((await withStaleRead(occurrence, rerun)).staleRead?.call) ??
      checks.at(-1) ??
      checkAfter(occurrence, hold);
    return stale ? candidatesOfRace(occurrence, hold.held, stale, this.#instruments.stores.foreignKeys) : [];
  }

  /** One that lies in shared code counts only if no other works. */
  async #firstWorking(search: Search, candidates: readonly Candidate[], pair: OfPair) {
    const code = { siteOf: this.#findings.siteOf.bind(this.#findings), sendersOf: this.#shared.sendersOf };
    const { sandbox, stores } = this.#instruments;
    let misplaced: (PlacedCandidate & { readonly fix: TriedFix }) | undefined;
    for (const candidate of candidates) {
      if (!this.#isInTime(search)) break;
      const placed = await new Places(code, candidate).find();
      const [call] = placed.changes.flatMap((change) => outsideCallIn(change, sandbox) ?? []);
      if (call !== undefined) {
        const cure = pair[0].rerun.hold ? {} : { cure: adviceAroundCall(call) };
        end(search, { ...cure, notTried: overOutsideCall(call) });
        continue;
      }
      const success = await this.#try(search, placed, pair);
      if (success === undefined) {
        end(search, { notTried: notTried('still-fails') });
        continue;
      }
      const found = { ...placed, fix: fixOf(placed.changes, success, stores) };
      if (placed.changes.some((change) => mayReverseLockOrder(change, pair[0].rerun)))
        end(search, { cure: adviceOnLockOrder(found.fix), notTried: notTried('lock-order') });
      else if (placed.changes.some(({ isMisplaced }) => isMisplaced)) misplaced ??= found;
      else return found;
    }
    return misplaced;
  }

  async #carryOver(repair: Working, search: Search): Promise<void> {
    const [{ occurrence, rerun }] = search.pairs[0]!;
    if (refusesLoser(repair) && !(rerun.hold && acceptsNewErrors(occurrence))) return;
    const candidates = search.pairs.flatMap(([first]) => carriedOver(repair, first.occurrence.requests ?? []) ?? []);
    if (candidates.length < search.pairs.length || !this.#mayServe(search.id, repair.name)) return;
    const newErrors: Success['newErrors'][number][] = [];
    for (const [place, pair] of search.pairs.entries()) {
      const success = this.#isInTime(search) && (await this.#try(search, candidates[place]!, pair));
      if (!success) return;
      newErrors.push(...success.newErrors);
    }
    repair.fix = joined([repair.fix, { changes: [], newErrors }]);
    search.working.push(repair);
  }

  #try({ id }: Search, candidate: Candidate, pair: OfPair): Promise<Success | undefined> {
    const isOtherFinding = (other: Occurrence): boolean => idOf(other) !== id && this.#findings.has(other);
    return new Trial(this.#instruments, candidate, pair).run(isOtherFinding);
  }

  /** The cases of another path may have chosen its repair already. */
  #mayServe(id: string, name: string): boolean {
    return name === (this.#shared.fixes.get(id)?.name ?? name);
  }

  #isInTime(search: Search): boolean {
    if (this.#hasTime()) return true;
    end(search, { notTried: notTried('no-time') });
    return false;
  }

  /** Another worker may have tried other cases of the finding meanwhile. */
  #note({ id, ending }: Search, found: Working | undefined): void {
    const { fixes } = this.#shared;
    const earlier = fixes.get(id);
    if (earlier === null) return;
    if (found === undefined || !this.#mayServe(id, found.name)) {
      // A later path may still have the time.
      if (ending.notTried.cause !== 'no-time') fixes.set(id, null);
      else if (earlier !== undefined) return;
      this.#findings.setFix(id, found ? { notTried: notTried('still-fails') } : ending);
      return;
    }
    const fix = joined([...(earlier ? [earlier.fix] : []), found.fix]);
    fixes.set(id, { name: found.name, fix });
    this.#findings.setFix(id, { fix, cure: sentenceOfFix(fix) });
  }
}

function searchOf(failed: readonly [Failed, ...Failed[]]): Search {
  const id = idOf(failed[0].occurrence);
  const cases = failed.flatMap(({ occurrence, rerun }) => (canRerun(occurrence, rerun) ? { occurrence, rerun } : []));
  if (cases.length < failed.length)
    return { id, pairs: [], working: [], candidates: [], ending: { notTried: notTried('not-repeatable') } };
  const scenarios = cases.map(({ rerun }) => rerun.scenario);
  const pairs = groupsOf(cases.toSorted(byHold), ({ rerun }) => String(scenarios.indexOf(rerun.scenario)));
  return { id, pairs, working: [], candidates: [], ending: { notTried: notTried('no-repair') } };
}

function end(search: Search, ending: Search['ending']): void {
  const rankOf = ({ notTried: { cause } }: Search['ending']): number => LEAST_TELLING_FIRST.indexOf(cause);
  if (rankOf(ending) > rankOf(search.ending)) search.ending = ending;
}

/** The earliest hold first, since a repair has to come before it. */
function byHold(one: FailedCase, other: FailedCase): number {
  const placeOf = ({ occurrence, rerun: { hold } }: FailedCase): number =>
    hold ? occurrence.requests![hold.held]!.calls.findIndex((call) => isSame(call, hold.point)) : 0;
  return placeOf(one) - placeOf(other);
}
