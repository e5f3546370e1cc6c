import {
  type Checker,
  type Evidence,
  fail,
  type History,
  inconclusive,
  isFaultEvent,
  nodesOf,
  pass,
} from '@qflow/checkers';
import { readsOfStays, staysOf } from './views.ts';

export interface GivesUpSilentLeadersOptions {
  /** The fault that keeps leaders silent over a link that stays up. */
  readonly fault: string;
  /** How long a node waits for a leader at first. */
  readonly viewTimeoutMs: number;
}

/** A stay shows that nobody gives up when it lasts so many times the timeout: a timer may be late, all of them never are. */
const MUCH_LONGER = 1.5;

/**
 * It fails when others waited for one for much longer than their timeout, and in the whole run not one of them ever
 * gave one up for its time being over. A single one that did passes, however late it was, so that a busy machine
 * decides nothing. Needs work at all times. Reads the fault events of the fault, and what `staysOf` does.
 */
export function givesUpSilentLeaders({ fault, viewTimeoutMs }: GivesUpSilentLeadersOptions): Checker {
  return {
    name: 'gives-up-silent-leaders',
    meaning: 'Some node gives up a leader that stays silent over a working link.',
    category: 'performance',
    reads: readsOfStays,

    check(history) {
      const silences = silencesOf(history, fault);
      const stays = staysOf(history).map((stay) => ({
        ...stay,
        silence: silences.find(({ victims, fromNs, toNs }) => {
          const isUnder = stay.enteredNs < toNs && (stay.leftNs ?? Number.POSITIVE_INFINITY) > fromNs;
          return victims.includes(stay.leader) && !victims.includes(stay.node) && isUnder;
        }),
      }));
      const overdue: Evidence[] = [];
      const gaveUp: Evidence[] = [];
      const timeOuts = new Map<string, number>();

      for (const { node, view, leader, silence, ...stay } of stays) {
        // The stored key `patienceMs` is the timeout of the view.
        const patienceMs = viewTimeoutMs * 2 ** (timeOuts.get(node) ?? 0);
        const isTimeOut = stay.gaveUp?.why === 'timeout';
        if (isTimeOut) timeOuts.set(node, (timeOuts.get(node) ?? 0) + 1);
        if (silence === undefined) continue;
        const fromNs = Math.max(stay.enteredNs, silence.fromNs);
        if (isTimeOut && stay.linkLostNs === null) {
          gaveUp.push({ node, view, leader, afterMs: (stay.gaveUp!.atNs - fromNs) / 1e6 });
          continue;
        }
        const ends = [stay.leftNs, stay.linkLostNs, stay.gaveUp?.atNs, silence.toNs];
        const waitedMs = (Math.min(...ends.map((end) => end ?? Number.POSITIVE_INFINITY)) - fromNs) / 1e6;
        if (waitedMs >= MUCH_LONGER * patienceMs) overdue.push({ node, view, leader, waitedMs, patienceMs });
      }

      if (gaveUp.length > 0) return pass(gaveUp.slice(0, 5));
      const [first] = overdue;
      return first === undefined
        ? inconclusive(`nobody waited for a leader under "${fault}" for long`)
        : fail(
            `nobody ever gave up a silent leader: ${first.node} waited ${Number(first.waitedMs).toFixed(0)} ms for ${first.leader}, and had to for ${first.patienceMs} ms`,
            overdue.slice(0, 5),
          );
    },
  };
}

interface Silence {
  readonly victims: readonly string[];
  readonly fromNs: number;
  readonly toNs: number;
}

/** From the last fault event before the proof of each harm, which did it, to its healing. */
function silencesOf({ events }: History, fault: string): readonly Silence[] {
  const faultEvents = events.filter(isFaultEvent);
  const lastNs = events.at(-1)?.time ?? 0;
  return faultEvents.flatMap((proof, place) => {
    if (proof.f !== fault || proof.phase !== 'proved') return [];
    const done = faultEvents.slice(0, place).findLast(({ phase }) => phase === 'invoked');
    const healed = faultEvents.slice(place).find(({ f, phase }) => f === fault && phase === 'healed');
    return { victims: nodesOf(proof), fromNs: (done ?? proof).time, toNs: healed?.time ?? lastNs };
  });
}
