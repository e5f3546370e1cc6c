import {
  type FaultEvent,
  type History,
  isFaultEvent,
  isOperation,
  isPhase,
  LOAD_RESUMED,
  nodesOf,
} from '@qflow/checkers';
import type { FaultRecord } from '../../result/result.ts';
import { isServed } from '../../workloads/driver.ts';

/**
 * Nobody may be kept waiting for longer under harm that the system promises to survive, whatever the world: many times the
 * timeout of nodes with each other, and the time that harm waits for its moment.
 */
const STANDSTILL_MS = 10_000;

export interface Standstill {
  /** From the last operation that was served to the healing. */
  readonly lastedMs: number;
  /** Operations that were asked for meanwhile. */
  readonly asked: number;
  /** Nodes that were harmed then. */
  readonly harmed: readonly string[];
}

/**
 * That from some moment on nobody was served any more until all harm was taken back, though it was harm that the system
 * promises to survive: harm that waits for such a system to do something never comes, which is no excuse for it. Null where
 * that was not so, or where it cannot be told: harm to links is not counted in nodes, and unproved harm is not known.
 */
export function standstillOf(history: History, faults: readonly FaultRecord[]): Standstill | null {
  const { events } = history;
  const start = events.find((event) => isPhase(event) && event.phase === 'harm');
  const end = events.find((event) => isPhase(event) && event.phase === 'heal');
  if (start === undefined || end === undefined) return null;
  if (faults.some(({ injectedAtMs, proof }) => injectedAtMs !== null && !proof.proved)) return null;

  const under = events.filter(({ index }) => index > start.index && index < end.index).filter(isOperation);
  const served = under.filter(isServed);
  const resumed = events.findLast((event) => isFaultEvent(event) && event.f === LOAD_RESUMED) ?? start;
  const last = served.findLast(({ index }) => index > resumed.index) ?? resumed;
  const lastedMs = (end.time - last.time) / 1e6;
  const asked = under.filter(({ type, index }) => type === 'invoke' && index > last.index).length;
  if (lastedMs < STANDSTILL_MS || asked === 0) return null;

  const harmed = harmedWithin(events.filter(isFaultEvent), last.index, end.index);
  return harmed === null ? null : { lastedMs, asked, harmed };
}

/** Who was harmed in a time, or null where that was more than is tolerated at once, or is not counted in nodes. */
function harmedWithin(faultEvents: readonly FaultEvent[], from: number, to: number): readonly string[] | null {
  // Two faults of one kind may run at once, and each has a healing of its own.
  const running: { readonly name: string; readonly nodes: readonly string[] }[] = [];
  const harmedNow = () => running.map(({ nodes }) => nodes);
  let tolerated = Number.POSITIVE_INFINITY;
  const states = [{ index: Number.NEGATIVE_INFINITY, harmed: harmedNow(), tolerated }];
  for (const faultEvent of faultEvents.filter(({ phase }) => phase !== 'invoked')) {
    const nodes = nodesOf(faultEvent);
    const name = JSON.stringify([faultEvent.f, nodes]);
    const place = running.findIndex((one) => one.name === name);
    if (faultEvent.phase === 'proved') running.push({ name, nodes });
    else if (place >= 0) running.splice(place, 1);
    tolerated = toleratedIn(faultEvent) ?? tolerated;
    states.push({ index: faultEvent.index, harmed: harmedNow(), tolerated });
  }
  const within = states.filter(({ index }, place) => index < to && (states[place + 1]?.index ?? to) > from);
  const isSurvivable = within.every((state) => {
    return state.harmed.every((nodes) => nodes.length > 0) && new Set(state.harmed.flat()).size <= state.tolerated;
  });
  return isSurvivable ? [...new Set(within.flatMap(({ harmed }) => harmed.flat()))].sort() : null;
}

function toleratedIn({ value }: FaultEvent): number | undefined {
  const said = (value as { readonly tolerated?: unknown } | null)?.tolerated;
  return typeof said === 'number' ? said : undefined;
}
