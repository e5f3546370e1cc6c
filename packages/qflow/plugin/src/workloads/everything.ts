import type { Heels, PlannedOperation, Workload } from '@qflow/core';
import { blocks, broadcast, documents, register, transactions } from '@qflow/core';
import * as z from 'zod';
import { withApprovals } from './approvals.ts';
import { flags } from './flags.ts';
import { flows } from './flows.ts';
import { locks } from './locks.ts';
import { programLog } from './programs/draw-program.ts';
import { programs } from './programs/programs.ts';
import { type Appetite, drawVolleys } from './volleys.ts';

const optionsSchema = z.strictObject({
  ratePerSecond: z.number().positive().max(1_000).default(20),
  /** So many operations are about some subjects only, then as many about others. What nobody asks about covers up nothing. */
  turnOf: z.int().positive().max(10_000).default(40),
  /** Long, so that whoever's request was lost is still waiting for it in the end. */
  timeoutMs: z.number().positive().default(40_000),
});

export type EverythingOptions = z.input<typeof optionsSchema>;

/** The workloads that it is made of ask for registers between their own operations: hardly ever, here. */
const hardlyAny = { keys: 1, ratePerSecond: 0.01 };

type Part = Pick<Workload, 'begin' | 'finalReads'>;

const parts = {
  registers: withApprovals(register({ keys: 2, mostBytes: 30 * 1024 })),
  flags,
  transactions: transactions({ lists: 2, accounts: 3, refused: 0.2 }),
  locks: locks({ locks: 2, leaseMs: 150, standsStillMs: 400, asks: 0.6, inDetail: true }),
  documents: documents({
    documents: 2,
    spreads: 0.002,
    mostBytes: 4_096,
    mix: { add: 4, entries: 2, remove: 2, rename: 3, title: 3 },
    register: hardlyAny,
  }),
  broadcast: broadcast({ readShare: 0.4, mostBytes: 4_096 }),
  flows: flows({ logs: 2, talks: true, branches: true, controls: 0.35 }),
  programs,
  blocks: blocks({ blocks: 4, blockBytes: 12_000, passing: 0.4, register: hardlyAny }),
} as const satisfies Readonly<Record<string, Part>>;

/** What a node answers alone costs little, and each flow costs much. */
const appetites: Readonly<Record<keyof typeof parts, Appetite>> = {
  registers: [0.5, 10],
  flags: [0.25, 5],
  transactions: [0.25, 5],
  locks: [0.25, 5],
  documents: [1, 24],
  broadcast: [1, 24],
  flows: [0.15, 3],
  programs: [0, 0],
  blocks: [0.6, 8],
};

/** What clients of this workload may be about. */
export type Subject = keyof typeof parts | 'seats';

/** Subjects whose operations have names of their own. */
const subjectOfName: Readonly<Record<string, Subject>> = {
  txn: 'transactions',
  transfer: 'transactions',
  'guarded-write': 'locks',
  acquire: 'locks',
  renew: 'locks',
  release: 'locks',
  'write-under': 'locks',
  add: 'documents',
  entries: 'documents',
  remove: 'documents',
  rename: 'documents',
  title: 'documents',
  spread: 'documents',
  publish: 'broadcast',
  deliveries: 'broadcast',
  create: 'flows',
  start: 'flows',
  pause: 'flows',
  resume: 'flows',
  abort: 'flows',
  inspect: 'flows',
  signal: 'flows',
  launch: 'programs',
  contract: 'programs',
  approve: 'seats',
  keep: 'blocks',
  fetch: 'blocks',
  pin: 'blocks',
  unpin: 'blocks',
};

/** Which of them an operation is about. Those of registers are told by their keys. */
export function subjectOf({ f, key = '' }: Pick<PlannedOperation, 'f' | 'key'>): Subject {
  const named = subjectOfName[f];
  if (named !== undefined) return named;
  if (key === '') return 'transactions';
  if (key === programLog) return 'programs';
  if (key.startsWith('log-')) return 'flows';
  return key.startsWith('s') ? 'flags' : key.startsWith('k') ? 'locks' : 'registers';
}

/** Whether a node answers it without the others. */
const isOwn = (operation: PlannedOperation): boolean => {
  const subject = subjectOf(operation);
  return subject === 'documents' || subject === 'broadcast';
};

/**
 * All that clients can ask for, side by side: the operations of all other workloads, and registers of few values. The subjects change
 * all the time. Some operations come in volleys, beside the rate, and some values are as large as they may be.
 */
export function everything(options: EverythingOptions = {}): Workload {
  const complete = optionsSchema.parse(options);
  const { ratePerSecond, turnOf, timeoutMs } = complete;
  const all = Object.entries<Part>(parts);

  return {
    name: 'everything',
    options: complete,
    ratePerSecond,
    timeoutMs,
    asksNodesAlone: true,
    // Simulated nodes collect blocks after two minutes, and their clocks may be a twentieth slow.
    idleMs: 135_000,
    begin(random) {
      const choice = random.stream('subjects');
      const volleyOf = drawVolleys(random.stream('volleys'));
      const subjects = all.map(([name, part]) => ({
        next: part.begin(random.stream(name)),
        appetite: appetites[name as keyof typeof parts],
      }));
      let [present, subject, due] = [subjects, subjects[0]!, 0];
      let volley: Heels[] | null = null;
      return (sequence) => {
        if (volley === null) {
          if (due > 0 && due % turnOf === 0) {
            const share = choice.unit();
            const some = subjects.filter(() => choice.unit() < share);
            present = some.length === 0 ? subjects : some;
          }
          subject = present[choice.between(0, present.length - 1)]!;
          // At first all subjects, and no volleys: each is to work before it is harmed.
          volley = due < turnOf / 2 ? [] : [...volleyOf(subject.appetite)];
          due += 1;
        }
        const heels = volley.pop();
        if (heels !== undefined) return { ...subject.next(sequence), heels };
        volley = null;
        return subject.next(sequence);
      };
    },
    // Brings the flow into being, which the starts need.
    probe: parts.flows.probe,
    ownReads: () => [...parts.documents.finalReads(), ...parts.broadcast.finalReads()].filter(isOwn),
    finalReads() {
      const reads = all.flatMap(([, part]) => part.finalReads()).map((read) => [JSON.stringify(read), read] as const);
      return [...new Map(reads).values()];
    },
  };
}
