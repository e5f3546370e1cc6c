import type { ExperimentResult, FaultRecord } from '@qflow/core';
import { duration } from '../quantities.ts';
import { listed, times } from './wording.ts';

const isDone = ({ injectedAtMs, proof }: FaultRecord): boolean => injectedAtMs !== null && proof.proved;

/** What was surely done to the system of one experiment: `2 of 7 nodes killed`, `network cut twice`. */
export const harmIn = ({ faults, clusterSize }: Pick<ExperimentResult, 'faults' | 'clusterSize'>): readonly string[] =>
  inWords(faults, (hits) => {
    const distinct = new Set(hits).size;
    const again = hits.length > distinct ? `, ${hits.length} times in all` : '';
    // The name of a service tells more than a count.
    if (hits.some((name) => !/^n\d+$/.test(name))) return [listed([...new Set(hits)]), again];
    return [clusterSize === 1 ? 'the only node' : `${distinct} of ${clusterSize} nodes`, again];
  });

/** The same of all experiments together: `14 nodes killed`, `network cut 9 times`. */
export const harmInAll = (details: readonly Pick<ExperimentResult, 'faults'>[]): readonly string[] =>
  inWords(
    details.flatMap(({ faults }) => faults),
    ({ length }) => [`${length} ${length === 1 ? 'node' : 'nodes'}`, ''],
  );

/** `counted` tells how many nodes were hit, from the name of each that was, and what is to follow. */
const inWords = (
  faults: readonly FaultRecord[],
  counted: (hits: readonly string[]) => readonly [many: string, again: string],
): readonly string[] =>
  byFault(faults).map(([, records]) => {
    const { wording } = records[0]!;
    if (wording === undefined) return described(records);
    if ('cluster' in wording) return `${wording.cluster}${times(records.length)}`;
    const [many, again] = counted(records.flatMap(({ nodes }) => nodes));
    return `${many} ${wording.nodes}${again}`;
  });

/** Harm that only its own description tells of: `overheat n1 twice`, or `overheat n1, and 3 more like it`. */
function described(records: readonly FaultRecord[]): string {
  const [{ description }] = records as readonly [FaultRecord, ...FaultRecord[]];
  return records.every((record) => record.description === description)
    ? `${description}${times(records.length)}`
    : `${description}, and ${records.length - 1} more like it`;
}

function byFault(faults: readonly FaultRecord[]): readonly (readonly [string, readonly FaultRecord[]])[] {
  const found = new Map<string, FaultRecord[]>();
  for (const record of faults.filter(isDone)) {
    const known = found.get(record.fault);
    if (known === undefined) found.set(record.fault, [record]);
    else known.push(record);
  }
  return [...found];
}

/** The state that a fault leaves a node or the cluster in: `killed`, `network cut`. */
export const stateOf = ({ fault, wording }: Pick<FaultRecord, 'fault' | 'wording'>): string =>
  wording === undefined ? fault : 'nodes' in wording ? wording.nodes : wording.cluster;

/** One fault as an event: `n3 and n7 were killed`, `the network was cut`. */
export function harmDone({
  wording,
  nodes,
  description,
}: Pick<FaultRecord, 'wording' | 'nodes' | 'description'>): string {
  if (wording === undefined) return `"${description}"`;
  if ('nodes' in wording) return `${listed(nodes)} ${nodes.length === 1 ? 'was' : 'were'} ${wording.nodes}`;
  const [subject = '', ...done] = wording.cluster.split(' ');
  return `the ${subject} ${subject.endsWith('s') ? 'were' : 'was'} ${done.join(' ')}`;
}

/** Its node stopped itself at an event first, and was harmed as it stood there: when it stopped, the record does not say. */
const isArmed = ({ asked }: FaultRecord): boolean =>
  typeof asked === 'object' && asked !== null && 'when' in asked && asked.when !== null;

/** A fault that was not verified may have had its effect all the same. */
export const isBeforeFaults = (atMs: number, faults: readonly FaultRecord[]): boolean =>
  faults.every((fault) => fault.injectedAtMs === null || (fault.injectedAtMs > atMs && !isArmed(fault)));

const SAME_MOMENT_MS = 100;

const doneAtMs = ({ signalAtMs, injectedAtMs }: FaultRecord): number => signalAtMs ?? injectedAtMs!;

/** A moment by the nearest fault, which may come after it: a write can be lost to a crash that follows. */
export function nearFault(atMs: number, faults: readonly FaultRecord[]): string {
  const done = faults.filter(isDone);
  const onNodes = done.filter(({ wording }) => wording !== undefined && 'nodes' in wording);
  const distanceMs = ({ injectedAtMs, healedAtMs }: FaultRecord): number =>
    Math.max(0, injectedAtMs! - atMs, atMs - (healedAtMs ?? atMs));
  const [nearest] = (onNodes.length > 0 ? onNodes : done).toSorted((one, other) => distanceMs(one) - distanceMs(other));
  if (nearest === undefined) return 'before any fault';
  const offsetMs = atMs - doneAtMs(nearest);
  if (distanceMs(nearest) === 0 && offsetMs < SAME_MOMENT_MS) return `when ${harmDone(nearest)}`;
  return `${duration(Math.abs(offsetMs))} ${offsetMs < 0 ? 'before' : 'after'} ${harmDone(nearest)}`;
}

/** A moment of the run by the harm next to it: `20 ms after n3 was killed`, or `before any harm`. */
export function sinceHarm(atMs: number, faults: readonly FaultRecord[]): string {
  const done = faults.filter(isDone).sort((one, other) => one.injectedAtMs! - other.injectedAtMs!);
  const last = done.findLast(({ injectedAtMs }) => injectedAtMs! <= atMs);
  if (last !== undefined) {
    const healed = last.healedAtMs !== null && last.healedAtMs <= atMs ? ', and healed since' : '';
    const offsetMs = atMs - doneAtMs(last);
    return `${duration(Math.abs(offsetMs))} ${offsetMs < 0 ? 'before' : 'after'} ${harmDone(last)}${healed}`;
  }
  const [next] = done;
  if (next === undefined || !isArmed(next)) return 'before any fault';
  return `${duration(next.injectedAtMs! - atMs)} before ${harmDone(next)}`;
}
