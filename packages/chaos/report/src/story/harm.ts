import type { ExperimentResult, FaultRecord } from '@qflow/chaos-core';
import { duration } from '../quantities.ts';
import { listed, times } from './wording.ts';

/** What becomes of nodes, by the name of the fault. */
const ofNodes: Readonly<Record<string, string>> = {
  crash: 'killed',
  terminate: 'shut down',
  pause: 'paused',
  slow: 'slowed down',
  'slow-disk': 'given slow disks',
  'skew-clock': 'given a wrong clock',
  'full-disk': 'left without disk space',
  'few-descriptors': 'left without file descriptors',
  'little-memory': 'left short of memory',
  'hold-connections': 'crowded by strangers',
  restart: 'restarted',
  upgrade: 'given the next build',
  downgrade: 'given the former build',
  wipe: 'killed and emptied',
  replace: 'replaced',
  'crash-loop': 'killed again and again',
  relapse: 'killed again and again on their way back',
  'damage-log': 'killed and their logs damaged',
  'damage-blocks': 'killed and their blocks removed or swapped',
  lie: 'made to lie',
  'false-results': 'made to give out false results',
  'old-history': 'made to tell another history',
  misguide: 'made to give out false addresses',
};

/** What becomes of what lies between them, or of the cluster as a whole. */
const ofWhole: Readonly<Record<string, string>> = {
  partition: 'network cut',
  latency: 'network slowed down',
  bandwidth: 'network narrowed',
  flood: 'network flooded',
  'packet-loss': 'packets lost',
  'packet-duplication': 'packets doubled',
  'packet-reordering': 'packets reordered',
  'packet-corruption': 'packets corrupted',
  'message-loss': 'messages lost',
  'message-duplication': 'messages doubled',
  'message-reordering': 'messages reordered',
  'message-corruption': 'messages corrupted',
  'reset-links': 'connections reset',
  'short-connections': 'connections ended early',
  'stall-links': 'connections stalled',
  'runaway-steps': 'cluster given steps that never end',
  'busy-steps': 'processors kept busy',
  strangers: 'cluster asked for seats by strangers',
};

/** Whether there are words for a fault of this name. */
export const hasWords = (fault: string): boolean => Object.hasOwn(ofNodes, fault) || Object.hasOwn(ofWhole, fault);

const isDone = ({ injectedAtMs, proof }: FaultRecord): boolean => injectedAtMs !== null && proof.proved;

/** What was surely done to the system of one experiment: `2 of 7 nodes killed`, `network cut twice`. */
export const harmIn = ({ faults, clusterSize }: Pick<ExperimentResult, 'faults' | 'clusterSize'>): readonly string[] =>
  inWords(faults, (hits) => {
    const distinct = new Set(hits).size;
    const again = hits.length > distinct ? `, ${hits.length} times in all` : '';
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
  byFault(faults).map(([fault, records]) => {
    const participle = ofNodes[fault];
    if (participle === undefined)
      return ofWhole[fault] === undefined ? described(records) : `${ofWhole[fault]}${times(records.length)}`;
    const [many, again] = counted(records.flatMap(({ nodes }) => nodes));
    return `${many} ${participle}${again}`;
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
export const stateOf = ({ fault }: Pick<FaultRecord, 'fault'>): string => ofNodes[fault] ?? ofWhole[fault] ?? fault;

/** One fault as an event: `n3 and n7 were killed`, `the network was cut`. */
export function harmDone({ fault, nodes, description }: Pick<FaultRecord, 'fault' | 'nodes' | 'description'>): string {
  const participle = ofNodes[fault];
  if (participle !== undefined) return `${listed(nodes)} ${nodes.length === 1 ? 'was' : 'were'} ${participle}`;
  const [subject = '', ...done] = (ofWhole[fault] ?? '').split(' ');
  if (subject === '') return `"${description}"`;
  return `the ${subject} ${subject.endsWith('s') ? 'were' : 'was'} ${done.join(' ')}`;
}

/** Its node stopped itself at an event first, and was harmed as it stood there: when it stopped, the record does not say. */
const isArmed = ({ asked }: FaultRecord): boolean =>
  typeof asked === 'object' && asked !== null && 'when' in asked && asked.when !== null;

/** A moment of the run by the harm next to it: `20 ms after n3 was killed`, or `before any harm`. */
export function sinceHarm(atMs: number, faults: readonly FaultRecord[]): string {
  const done = faults.filter(isDone).sort((one, other) => one.injectedAtMs! - other.injectedAtMs!);
  const last = done.findLast(({ injectedAtMs }) => injectedAtMs! <= atMs);
  if (last !== undefined) {
    const healed = last.healedAtMs !== null && last.healedAtMs <= atMs ? ', and healed since' : '';
    return `${duration(atMs - last.injectedAtMs!)} after ${harmDone(last)}${healed}`;
  }
  const [next] = done;
  if (next === undefined || !isArmed(next)) return 'before any harm';
  return `${duration(next.injectedAtMs! - atMs)} before ${harmDone(next)}`;
}
