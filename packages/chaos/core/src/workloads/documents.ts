import type { Json } from '@qflow/checkers';
import * as z from 'zod';
import type { PlannedOperation } from '../cluster/client.ts';
import { type RegisterOptions, register } from './register.ts';
import { drawSizes } from './sizes.ts';
import type { Workload } from './workload.ts';

const share = z.number().min(0);
const totalOf = (mix: Readonly<Record<string, number>>): number =>
  Object.values(mix).reduce((sum, one) => sum + one, 0);

const optionsSchema = z.strictObject({
  /** How many documents; few, so that every node changes each of them. */
  documents: z.int().positive().max(100).default(3),
  ratePerSecond: z.number().positive().max(1_000).default(30),
  /** Shares of the kinds of operation on documents; only their proportions count. */
  mix: z
    .strictObject({
      add: share,
      entries: share,
      remove: share.default(0),
      rename: share.default(0),
      title: share.default(0),
    })
    .refine((mix) => totalOf(mix) > 0, 'at least one share must be above 0')
    .default({ add: 0.8, entries: 0.2, remove: 0, rename: 0, title: 0 }),
  /** The share of operations that write to a hundred other documents. So many need a second page of a list. */
  spreads: z.number().min(0).max(0.9).default(0),
  /** In some runs titles stand for texts of up to so many bytes, which the client has to know: see `filled`. */
  mostBytes: z.int().positive().max(1_000_000).optional(),
  /** The options of the workload `register`, which runs beside them. Null: it does not. */
  register: z.looseObject({}).nullable().default({}),
});

interface DocumentsOptions extends Omit<z.input<typeof optionsSchema>, 'register'> {
  readonly register?: RegisterOptions | null;
}

/**
 * Adds entries to shared documents (`add`, each value unique in the run) and reads what is in them (`entries`, answered by
 * a list of them in order), at the node of the client alone: whatever it is cut off from. `remove` takes an entry away, and is
 * refused as a mismatch where its node does not have it. Each document has a title, one for
 * all, which `rename` replaces and `title` reads: where clients conflict. Between them the operations of `register`, which
 * need the others. With `spreads`, `spread` adds its key as an entry to as many documents as its value says.
 */
export function documents(options: DocumentsOptions = {}): Workload {
  const given = optionsSchema.parse(options);
  const { documents: count, mix } = given;
  const registers = given.register && register(given.register);
  const names = Array.from({ length: count }, (_, place) => `d${place + 1}`);
  const ratePerSecond = given.ratePerSecond + (registers?.ratePerSecond ?? 0);
  const total = totalOf(mix);

  return {
    name: 'documents',
    options: { ...given, register: registers?.options ?? null } as Readonly<Record<string, Json>>,
    ratePerSecond,
    timeoutMs: registers?.timeoutMs ?? 2_000,
    asksNodesAlone: true,
    converges: true,
    begin(random) {
      const nextOfRegister = registers?.begin(random);
      const sized = drawSizes(random.stream('sizes'), given.mostBytes);
      /** Those that nobody has taken away yet, the oldest first: most nodes have heard of them. */
      const added = new Map<string, string[]>(names.map((name) => [name, []]));
      // The sequence numbers of both are those of the whole: what is written stays unique.
      return (sequence) => {
        if (nextOfRegister && random.unit() * ratePerSecond >= given.ratePerSecond) return nextOfRegister(sequence);
        if (given.spreads > 0 && random.unit() < given.spreads) return { f: 'spread', key: `e${sequence}`, value: 100 };
        const key = names[random.between(0, names.length - 1)]!;
        const draw = random.unit() * total;
        if (draw < mix.add) {
          added.get(key)!.push(`e${sequence}`);
          return { f: 'add', key, value: `e${sequence}` };
        }
        const oldest = draw < mix.add + mix.entries + mix.remove ? added.get(key)! : null;
        if (oldest !== null) {
          const entry = draw < mix.add + mix.entries ? undefined : oldest.shift();
          return entry === undefined ? { f: 'entries', key, value: null } : { f: 'remove', key, value: entry };
        }
        return draw < total - mix.title
          ? { f: 'rename', key, value: sized(`t${sequence}`) }
          : { f: 'title', key, value: null };
      };
    },
    probe: registers?.probe ?? ((name) => ({ f: 'add', key: names[0]!, value: `probe-${name}` })),
    finalReads: (): readonly PlannedOperation[] => [
      ...(registers?.finalReads() ?? []),
      ...names.map((key) => ({ f: 'entries', key, value: null })),
      ...(mix.rename > 0 ? names.map((key) => ({ f: 'title', key, value: null })) : []),
    ],
  };
}
