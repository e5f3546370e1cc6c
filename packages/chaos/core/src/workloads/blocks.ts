import type { Json } from '@qflow/checkers';
import * as z from 'zod';
import type { PlannedOperation } from '../cluster/client.ts';
import { type RegisterOptions, register } from './register.ts';
import type { Due, Workload } from './workload.ts';

const optionsSchema = z.strictObject({
  /** How many blocks there are. They are added again and again: what is lost may be had again. */
  blocks: z.int().positive().max(1_000).default(40),
  blockBytes: z
    .int()
    .positive()
    .max(1024 * 1024)
    .default(16 * 1024),
  ratePerSecond: z.number().positive().max(1_000).default(30),
  /** Of all operations on blocks once each was added, those that read. */
  readShare: z.number().min(0).max(1).default(0.9),
  /** The share of operations that pin a new block for a while, or unpin it. */
  passing: z.number().min(0).max(0.9).default(0),
  /** Each `keep` adds a new block, so that reads go on to need the network. */
  grows: z.boolean().exactOptional(),
  /** The options of the workload `register`, which runs beside them. Null: it does not. */
  register: z.looseObject({}).nullable().default({}),
});

interface BlocksOptions extends Omit<z.input<typeof optionsSchema>, 'register'> {
  readonly register?: RegisterOptions | null;
}

/**
 * Has blocks of bytes kept (`keep`), and gets them by their identifiers (`fetch`) at the node of the client alone. A key
 * names a block and its size, and its content follows from it: so whoever reads one can tell whether it is the right one.
 * A read is answered by `right`, `wrong`, or null where there is no such block. Between them the operations of `register`.
 *
 * With `passing`, also `pin` of a new block together with the kept one that its value names, and `unpin` of such a new block.
 * Reads then also ask for such blocks, and for the one that comes next. All but reads are answered by the identifier of the block.
 */
export function blocks(options: BlocksOptions = {}): Workload {
  const given = optionsSchema.parse(options);
  const { blocks: count, blockBytes, grows } = given;
  const registers = given.register && register(given.register);
  const keyOf = (name: string | number): string => `b${name}/${blockBytes}`;
  const first = Array.from({ length: count }, (_, place) => keyOf(place + 1));
  /** The blocks that reads ask for: in a growing set, the acknowledged ones of the latest run. */
  let keys = grows ? [] : first;
  const ratePerSecond = given.ratePerSecond + (registers?.ratePerSecond ?? 0);
  const keep = (key: string): PlannedOperation => ({ f: 'keep', key, value: null });
  const fetch = (key: string): PlannedOperation => ({ f: 'fetch', key, value: null });

  return {
    name: 'blocks',
    options: { ...given, register: (registers?.options ?? null) as Json },
    // A peer sends all pieces of a block at once, and all of them again after a gap.
    leastInboxBytes: 2 * given.blockBytes,
    ratePerSecond,
    timeoutMs: registers?.timeoutMs ?? 2_000,
    asksNodesAlone: true,
    converges: true,
    warmUp: {},
    begin(random) {
      const nextOfRegister = registers?.begin(random);
      const toAdd = first.values();
      if (grows) keys = [];
      const add = (key: string): Due => ({
        ...keep(key),
        ...(grows && { onOutcome: ({ type }) => type === 'ok' && keys.push(key) }),
      });
      const pinned: string[] = [];
      const passing = random.stream('passing');
      const newBlock = (sequence: number): string => `p${sequence}/${passing.between(0, 4 * given.blockBytes)}`;
      let coming = newBlock(0);
      return (sequence) => {
        if (nextOfRegister && random.unit() * ratePerSecond >= given.ratePerSecond) return nextOfRegister(sequence);
        const next = toAdd.next().value;
        if (next !== undefined) return add(next);
        if (grows && (keys.length === 0 || random.unit() >= given.readShare)) return add(keyOf(count + sequence));
        const key = keys[random.between(0, keys.length - 1)]!;
        if (given.passing > 0 && random.unit() < given.passing) {
          if (pinned.length > 0 && random.unit() < 0.45) return { f: 'unpin', key: pinned.shift()!, value: null };
          pinned.push(coming);
          coming = newBlock(sequence + 1);
          return { f: 'pin', key: pinned.at(-1)!, value: key };
        }
        if (passing.unit() < given.passing) return fetch(passing.unit() < 0.5 ? coming : (pinned.at(-1) ?? coming));
        return grows || random.unit() < given.readShare ? fetch(key) : keep(key);
      };
    },
    probe: registers?.probe ?? (() => keep(first[0]!)),
    finalReads: () => [...(registers?.finalReads() ?? []), ...[...new Set([first[0]!, ...keys])].map(fetch)],
  };
}
