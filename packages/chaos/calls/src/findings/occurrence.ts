import type { Pairing } from '@qflow/core';
import type { Case } from '../cases/case.ts';
import type { Step } from '../cases/steps.ts';
import type { Subject } from '../cases/subject.ts';
import type { Alarm, RuleName } from '../cases/violation.ts';
import { hasData, type Point } from '../instruments/trace/call.ts';

/** An alarm in the attempt of a case. */
export interface Sighting<Rule extends RuleName = RuleName>
  extends Pick<Case, 'requests' | 'callsAsSecond' | 'occasion'> {
  readonly point?: Point | undefined;
  /** Absent for a first start. */
  readonly subject?: Subject | undefined;
  readonly alarm: Alarm<Rule>;
  readonly steps: readonly Step[];
}

export const isRace = ({ requests = [] }: Pick<Sighting, 'requests'>): boolean => requests.length > 1;

export const requestIn = ({ requests = [] }: Sighting, lane: number) => requests[lane] ?? requests[0];

export const operationsOf = ({ requests = [] }: Sighting): readonly string[] =>
  [...new Set(requests.map(({ name }) => name))].sort();

/** The recorded path of a case, and the other request in it. */
export function pairingOf({ subject, requests = [] }: Pick<Sighting, 'subject' | 'requests'>): Pairing | undefined {
  const { name, path } = subject?.scenario.entries[0] ?? {};
  if (name === undefined || path?.id === undefined) return undefined;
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
export const faultedLane = ({ steps }: Sighting): number => steps.find(({ kind }) => kind === 'fault')?.lane ?? 0;

/** A race holds its call, and does not fail it. */
export const faultedCallOf = (sighting: Sighting): Point | undefined => (isRace(sighting) ? undefined : sighting.point);

/** The first call that a store has refused since the hold of a race. */
export const failedCallIn = ({ steps }: Sighting): Step | undefined =>
  steps
    .slice(steps.findIndex(({ kind }) => kind === 'fault') + 1)
    .find(({ call }) => call?.outcome === 'error' && hasData(call));

/** The statement that the database has given up, and the one of the other request that waited meanwhile. */
export function deadlockIn({ steps }: Sighting): readonly Step[] {
  const victim = steps.find(({ call }) => call?.error === 'deadlock');
  if (victim === undefined) return [];
  const { connection, to, startNs, endNs } = victim.call!;
  const lengthOf = ({ call }: Step): number => (call!.endNs ?? Infinity) - call!.startNs;
  const overlapping = steps.filter(
    ({ call }) =>
      call?.to === to &&
      call.connection !== connection &&
      call.startNs <= endNs! &&
      (call.endNs ?? Infinity) >= startNs,
  );
  return [victim, ...overlapping.sort((one, other) => lengthOf(other) - lengthOf(one)).slice(0, 1)];
}
