import type { Alarm } from '../cases/alarm.ts';
import type { Attempt, Case } from '../cases/case.ts';
import type { Verifier } from '../cases/verifier.ts';
import { storedIn } from '../effects/compare.ts';
import { type Fact, nameOfFact } from '../effects/facts.ts';
import type { Line } from '../effects/masks.ts';
import { isSent, isWrittenBy } from '../effects/roles.ts';
import { faultsOfRead, faultsOfRecorded } from '../faults/faults.ts';
import { learnModel } from '../faults/model.ts';
import { callsOf, type Harness, type Reference } from '../harness/harness.ts';
import { learnOrders } from '../races/orders.ts';
import type { Pair } from '../races/pairs.ts';
import { casesOfPair } from '../races/races.ts';
import { isSame, type Point } from '../trace/point.ts';
import { readsCatalogue } from './signs.ts';

/** A write or a read that differs on a fresh deployment. */
export interface FirstUse {
  readonly harness: Harness;
  readonly verifier: Verifier;
  readonly fresh: Reference;
  readonly usual: Reference;
  /** The first write of the operation. It is `fresh`, unless that is a read. */
  readonly write: Reference;
  /** The calls of `fresh` that have data, and those among them that later requests do not make with the same result. */
  readonly trace: readonly Point[];
  readonly differing: readonly Point[];
  /** The tables in which its row differs from later ones. */
  readonly tables: readonly string[];
  /** Effects that every new process has again, such as the fetching of a token. */
  readonly ofEachProcess: readonly Fact[];
}

const isAmong = (call: Point | undefined, calls: readonly (Point | undefined)[]): boolean =>
  calls.some((one) => one && call && isSame(one, call));

/** Two first requests, on items that have nothing else in common. */
export async function racesOfFirstUse(use: FirstUse): Promise<readonly Case[]> {
  const { harness, verifier, fresh, trace, differing, tables } = use;
  const { scenario } = fresh;
  const request = scenario.requests[0]!;
  const name = request.isRead ? 'read' : request.operation.name;
  const pair: Pair = {
    ...scenario,
    names: [name, `another ${name}`],
    requests: [request, request],
    ...(scenario.prefix.length > 0 && !request.isRead && { sharedPrefix: 0 }),
  };
  // The read before a write of the set-up has decided on it.
  const checks = trace.filter(
    ({ kind }, at) => kind === 'read' && trace[at + 1]?.kind === 'write' && differing.includes(trace[at + 1]!),
  );
  const own = [...checks, ...differing, ...trace.filter(({ touches }) => touches.some((one) => tables.includes(one)))];
  const cases = casesOfPair({ harness, verifier, waits: [] }, pair, await learnOrders(harness, pair, [0]), [0]);
  return cases
    .filter(({ point }) => isAmong(point, own))
    .map((one) => {
      const isTelling = !one.isBeforeCommit && isAmong(one.point, [...checks, differing[0]]);
      // A set-up that ran twice may leave its damage in memory, where only the next request meets it.
      const attempt = verifier.checked(one.attempt, true);
      return asFirstUse({ ...one, attempt, ...(isTelling && { rank: 0, isEquivalent: false }) }, (alarm, found) => [
        afterRace(use, alarm, found),
      ]);
    });
}

function afterRace({ harness, differing, ofEachProcess }: FirstUse, alarm: Alarm, { steps }: Attempt): Alarm {
  if (alarm.rule === 'error-in-race') {
    // A 503 that no failed call has caused turns a request away on purpose, and any two transactions may conflict.
    const failed = steps.flatMap(({ call }) => (call?.outcome === 'error' ? call : []));
    const isOfSetUp = ({ shape, touches }: Point): boolean =>
      differing.some((one) => one.shape === shape || touches.some((table) => one.writes.includes(table)));
    return (failed.length === 0 ? alarm.status !== 503 : failed.some(isOfSetUp))
      ? { ...alarm, rule: 'failed-first-use' }
      : alarm;
  }
  if (alarm.rule !== 'no-serial-order' || alarm.mismatch.missing.length > 0) return alarm;
  const grader = harness.graderFor({ after: 'race', outcomes: [] });
  const mayRepeat = (line: Line): boolean =>
    isSent(line.fact) && !grader.isInsistedOn(line) && ofEachProcess.map(nameOfFact).includes(line.name);
  return alarm.mismatch.extra.every(mayRepeat) ? { ...alarm, rule: 'minor-difference', excuse: 'each-process' } : alarm;
}

/** Faults at the calls that only a first request makes, and at the next commit, which may roll them back. */
export async function faultsOfFirstUse(use: FirstUse): Promise<readonly Case[]> {
  const { harness, verifier, fresh, usual, write, trace, differing } = use;
  const setUp = differing.filter((call) => call.kind !== 'read' || !isAmong(call, callsOf(usual)));
  if (setUp.length === 0) return [];
  const last = setUp.at(-1)!;
  const own = [
    ...setUp,
    last.isInTransaction ? trace.slice(trace.indexOf(last)).find(({ isDurable }) => isDurable) : undefined,
  ];
  for (const fact of use.ofEachProcess) harness.masks.hideRows(fact);
  await harness.extend(write, 1);
  const cases =
    fresh === write
      ? await faultsOfRecorded(harness, verifier, write)
      : await faultsOfRead({
          harness,
          verifier,
          model: { ...(await learnModel(harness, verifier.plain)), plain: write },
        });
  // A finished set-up may stay although its request has failed.
  const isSetUp = (lines: readonly Line[]): boolean =>
    storedIn(lines).every(({ fact }) => setUp.some((call) => isWrittenBy(fact, call)));
  const isHarmless = (alarm: Alarm): boolean =>
    (alarm.rule === 'half-done-across-systems' && isSetUp(alarm.left)) ||
    (alarm.rule === 'minor-difference' && alarm.mismatch.missing.length === 0 && isSetUp(alarm.mismatch.extra));
  return cases
    .filter(({ point }) => isAmong(point, own))
    .map((one) => {
      // An error of the first call shows a failure that the process remembers.
      const isFirst = one.fault === 'error' && isSame(one.point!, setUp[0]!);
      const ranking = isFirst
        ? { rank: -1, isEquivalent: false }
        : readsCatalogue(one.point!) && { isEquivalent: true };
      return asFirstUse({ ...one, ...ranking }, (alarm) => (isHarmless(alarm) ? [] : [alarm]));
    });
}

/** Names the case and its findings apart from those of later requests. */
const asFirstUse = (one: Case, revise: (alarm: Alarm, attempt: Attempt) => readonly Alarm[]): Case => ({
  ...one,
  call: `(first use) ${one.call}`,
  requests: one.requests!.map((request) => ({ ...request, name: `${request.name} (first use)` })),
  async attempt() {
    const found = await one.attempt();
    return (
      found && {
        ...found,
        event: `on a fresh deployment, ${found.event}`,
        alarms: found.alarms.flatMap((alarm) => revise(alarm, found)),
      }
    );
  },
});
