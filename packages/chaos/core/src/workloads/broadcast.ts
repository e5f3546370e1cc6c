import type { Json } from '@qflow/checkers';
import * as z from 'zod';
import { drawSizes } from './sizes.ts';
import type { Workload } from './workload.ts';

const optionsSchema = z.strictObject({
  ratePerSecond: z.number().positive().max(1_000).default(40),
  /** Of all operations, those that read. */
  readShare: z.number().min(0).max(1).default(0.2),
  /** Texts are at least so long. */
  payloadBytes: z.int().nonnegative().max(4_000).default(0),
  /** In some runs texts stand for ones of up to so many bytes, which the client has to know: see `filled`. */
  mostBytes: z.int().positive().max(1_000_000).optional(),
  timeoutMs: z.number().positive().default(2_000),
});

type BroadcastOptions = z.input<typeof optionsSchema>;

/**
 * Publishes events (`publish`, each value unique in the run) and reads what was delivered (`deliveries`), at the node of the
 * client alone: whatever it is cut off from. A read is answered by a list of `{place, id, sender, clock}` in the order in
 * which that node delivered them, from where the client's last read ended; `id` is the value that was published, and `clock`
 * counts, for each sender, the events that came before this one or are it.
 */
export function broadcast(options: BroadcastOptions = {}): Workload {
  const complete = optionsSchema.parse(options);
  const { ratePerSecond, readShare, payloadBytes, timeoutMs } = complete;
  const read = { f: 'deliveries', value: null };

  return {
    name: 'broadcast',
    options: complete as Readonly<Record<string, Json>>,
    ratePerSecond,
    timeoutMs,
    asksNodesAlone: true,
    decidesNothing: true,
    converges: true,
    begin(random) {
      const sized = drawSizes(random.stream('sizes'), complete.mostBytes);
      return (sequence) =>
        random.unit() < readShare ? read : { f: 'publish', value: sized(`e${sequence}`).padEnd(payloadBytes, '.') };
    },
    probe: (name) => ({ f: 'publish', value: `probe-${name}` }),
    finalReads: () => [read],
  };
}
