import type { Pairing } from '@qflow/core';
import type { Attempt, Case } from '../cases/case.ts';
import { type CallStep, hasCall, type Step } from '../cases/steps.ts';
import type { Subject } from '../cases/subject.ts';
import type { RuleName, Violation } from '../cases/violation.ts';
import { pathOf } from '../instruments/harness/entry.ts';
import { type Call, hasData } from '../instruments/trace/call.ts';

/** A violation in the attempt of a case. */
export interface Occurrence<Rule extends RuleName = RuleName>
  extends Pick<Case, 'requests' | 'callsAsSecond' | 'occasion'> {
  readonly point?: Call | undefined;
  /** Absent for a first start. */
  readonly subject?: Subject | undefined;
  readonly violation: Violation<Rule>;
  readonly steps: readonly Step[];
  /** Of a race: the earliest read after which a hold has shown it. */
  readonly staleRead?: CallStep | undefined;
  /** In its place: the commit after which a hold has shown it, while none after the read before that has. */
  readonly earlyCommit?: CallStep | undefined;
}

export const occurrenceOf = (
  one: Omit<Occurrence, 'violation' | 'steps'>,
  { steps }: Attempt,
  violation: Violation,
): Occurrence => ({
  ...one,
  steps,
  violation,
});

export const isRace = ({ requests = [] }: Pick<Occurrence, 'requests'>): boolean => requests.length > 1;

export const requestIn = ({ requests = [] }: Occurrence, lane: number) => requests[lane] ?? requests[0];

export const operationsOf = ({ requests = [] }: Occurrence): readonly string[] =>
  [...new Set(requests.map(({ name }) => name))].sort();

/** The recorded path of a case, and the other request in it. */
export function pairingOf({ subject, requests = [] }: Pick<Occurrence, 'subject' | 'requests'>): Pairing | undefined {
  const entry = subject?.scenario.entries[0];
  const path = entry && pathOf(entry);
  if (entry === undefined || path?.id === undefined) return undefined;
  const { name } = entry;
  const own =
    requests.find((one) => one.name === name && one.path?.id === path.id) ?? requests.find((one) => one.name === name);
  const partner = requests.find((one) => one.name !== name || (one.path !== undefined && one.path !== own?.path));
  return {
    endpoint: name,
    path: path.id,
    ...(partner && { partner: partner.name }),
    ...(partner?.path?.id && { partnerPath: partner.path.id }),
  };
}

/** The lane of the request that was held, or that got the fault. */
export const faultedLane = ({ steps }: Occurrence): number => steps.find(({ kind }) => kind === 'fault')?.lane ?? 0;

/** A race holds its call, and does not fail it. */
export const faultedCallOf = (occurrence: Occurrence): Call | undefined =>
  isRace(occurrence) ? undefined : occurrence.point;

/** The first call that a store has refused since the hold of a race. */
export const failedCallIn = ({ steps }: Occurrence): CallStep | undefined =>
  steps
    .slice(steps.findIndex(({ kind }) => kind === 'fault') + 1)
    .filter(hasCall)
    .find(({ call }) => call.outcome === 'error' && hasData(call));

/** The statement that the database has given up, and the one of the other request that waited meanwhile. */
export function deadlockIn(occurrence: Occurrence): readonly CallStep[] {
  const steps = occurrence.steps.filter(hasCall);
  const victim = steps.find(({ call }) => call.error === 'deadlock');
  if (victim === undefined) return [];
  const { connection, to, startNs, endNs } = victim.call;
  const lengthOf = ({ call }: CallStep): number => (call.endNs ?? Infinity) - call.startNs;
  const overlapping = steps.filter(
    ({ call }) =>
      call.to === to && call.connection !== connection && call.startNs <= endNs! && (call.endNs ?? Infinity) >= startNs,
  );
  return [victim, ...overlapping.sort((one, other) => lengthOf(other) - lengthOf(one)).slice(0, 1)];
}
