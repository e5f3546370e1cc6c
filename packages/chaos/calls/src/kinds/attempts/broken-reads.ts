import { type Attempt, NOTHING } from '../../cases/case.ts';
import { brokenReadIn, storedDifferences, type Violation } from '../../cases/violation.ts';
import { rules } from '../../findings/rules/catalogue.ts';
import { factOf, pathsIn } from '../../instruments/effects/compare.ts';
import { isError } from '../../instruments/effects/status.ts';
import type { Read, Scenario } from '../../instruments/harness/entry.ts';
import type { Execution } from '../../instruments/harness/execution.ts';
import { readsOf } from '../../instruments/harness/reads.ts';
import { isAmong } from '../../instruments/trace/call.ts';
import { followedUp } from '../../judge/judge.ts';
import { onlyWarns } from '../../judge/levels.ts';
import { type Context, once } from './context.ts';

/** The reads that query a changed table come first. */
const MOST_READS = 200;

interface Repeat {
  readonly scenario: Scenario;
  /** The orders of its entries whose ends are sound. */
  readonly orders: readonly (readonly number[])[];
  /** Runs the fault or the race once more. Null: its call was not made. */
  disturb(execution: Execution): Promise<object | null>;
}

type BrokenRead = NonNullable<Violation['brokenRead']>;

/** By the kind of leftover, since many cases leave the same. */
const resultsOf = once(() => new Map<string, BrokenRead | undefined>());

/**
 * Sends all recorded reads after a case that has left other data. One that then fails makes a failure of any warning.
 * Reads may write, so they get a repeat of the case for themselves.
 */
export async function withBrokenReads(
  context: Context,
  attempt: Attempt | null,
  repeat: Repeat,
): Promise<Attempt | null> {
  const violations = attempt?.violations ?? [];
  const violation = violations.find((one) => one.when === undefined && storedDifferences(one).length > 0);
  if (attempt === null || violation === undefined || !hasUnsentReads(context, repeat) || brokenReadIn(violation))
    return attempt;
  // Such a failure would come again, and explains any read.
  if (violations.some(({ rule }) => rules[rule].needsRestart || rule === 'crash' || rule === 'invariant'))
    return attempt;

  const results = resultsOf(context);
  const leftover = JSON.stringify(
    storedDifferences(violation).map((pair) => [pair.map((line) => line?.name), pathsIn(pair)]),
  );
  // A read that has had no time to recover must not decide a whole attempt.
  const key = context.verifier.isBrief && !results.has(leftover) ? `brief ${leftover}` : leftover;
  const withRead = (read: BrokenRead) => followedUp(violation, { end: 'broken-read', read });
  if (!results.has(key))
    await context.verifier.checked(async () => {
      results.set(key, await findBrokenRead(context, violation, repeat, withRead));
      return NOTHING;
    }, true)();
  const brokenRead = results.get(key);
  if (brokenRead === undefined) return attempt;
  const others = violations.filter((one) => one !== violation && !onlyWarns(one));
  return { ...attempt, violations: [withRead(brokenRead), ...others] };
}

function hasUnsentReads({ subject: { allReads = [] }, sampler }: Context, { scenario }: Repeat): boolean {
  const sent = sampler.sendsReads(scenario) ? readsOf(scenario).sent.flatMap(({ address }) => address ?? []) : [];
  return allReads.some(({ address }) => address === undefined || !sent.includes(address));
}

async function findBrokenRead(
  context: Context,
  violation: Violation,
  { scenario, orders, disturb }: Repeat,
  withRead: (read: BrokenRead) => Violation,
) {
  const { sampler, requester, processes, verifier, subject, log } = context;
  async function failing(reads: readonly Read[]) {
    const found = new Map<Read, number>();
    for (const read of reads) {
      await processes.revive();
      const status = await requester.send(read.invoke);
      if (isError(status)) found.set(read, status.code);
    }
    return found;
  }
  const isDisturbed = async () => (await disturb(await sampler.begin(scenario))) !== null;

  const tables = storedDifferences(violation).map((pair) => factOf(pair).subject);
  const isFar = ({ touches = [] }: Read): number => Number(!tables.some((table) => isAmong(table, touches)));
  const all = subject.allReads!.toSorted((one, other) => isFar(one) - isFar(other));
  if (all.length > MOST_READS)
    log.leaveOut(
      `${all.length - MOST_READS} of the ${all.length} recorded reads`,
      `a leftover gets the ${MOST_READS} that most likely show it`,
    );
  let suspects = (await isDisturbed()) ? [...(await failing(all.slice(0, MOST_READS))).keys()] : [];
  // A read of a later moment may fail here anyway, for lack of its item.
  for (const order of orders) {
    if (suspects.length === 0) return undefined;
    const execution = await sampler.begin(scenario);
    for (const lane of order) await execution.complete(lane);
    const usual = await failing(suspects);
    suspects = suspects.filter((one) => !usual.has(one));
  }
  if (suspects.length === 0 || !(await isDisturbed())) return undefined;
  const [broken] = await verifier.untilRight(async () =>
    [...(await failing(suspects))].map(([{ name }, status]) => ({ ...withRead({ name, status }), subject: name })),
  );
  return broken?.brokenRead;
}
