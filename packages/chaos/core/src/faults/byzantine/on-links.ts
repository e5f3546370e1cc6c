// Faults that change the messages of a Byzantine node on their way to its peers.
import * as z from 'zod';
import { describeSelection } from '../../cluster/selection.ts';
import type { Fault } from '../fault.ts';
import { faultDataSchema, type OptionsOf } from '../fault-options.ts';
import { delayed } from '../latency.ts';
import { linkFault, partsOf } from '../link-fault.ts';
import { silent } from '../partition.ts';

/** Default: all other nodes. */
const peers = z.array(z.string()).min(1).max(64).exactOptional();

export const garbleSchema = faultDataSchema('garble', { peers, share: z.number().min(0.02).max(1).default(0.1) });
export const withholdSchema = faultDataSchema('withhold', {
  peers,
  delayMs: z.number().min(1).max(60_000).exactOptional(),
});

/** Flips, repeats and swaps bytes in a share of the packets that nodes send. The checksums fit, so TCP delivers the wrong bytes. */
export function garble(options: OptionsOf<typeof garbleSchema>): Fault {
  const data = garbleSchema.parse({ kind: 'garble', ...options });
  return ofSender(data, `garble ${Math.round(data.share * 100)} % of`, 'made to send garbled bytes', {
    rule: { kind: 'packet-garbling', share: data.share },
    measured: {
      count: Math.ceil(10 / data.share),
      everyMs: 2,
      withinMs: 500,
      lacks: (hit) => (hit.some(({ arrived, sent }) => arrived < sent) ? null : 'every message arrived unchanged'),
    },
  });
}

/** Withholds the traffic of nodes towards some peers, or delays it by `delayMs`. The nodes still hear those peers. */
export function withhold(options: OptionsOf<typeof withholdSchema>): Fault {
  const data = withholdSchema.parse({ kind: 'withhold', ...options });
  const { delayMs } = data;
  if (delayMs === undefined)
    return ofSender(data, 'withhold', 'silenced', { rule: { kind: 'stall' }, measured: silent });
  return ofSender(data, `delay by ${delayMs} ms`, 'made to send late', {
    rule: { kind: 'delay', delayMs, jitterMs: 0, distribution: 'uniform' },
    measured: delayed(delayMs, 0),
  });
}

/** A rule on the links from the victims, which count as faulty themselves. */
function ofSender(
  data: z.output<typeof garbleSchema | typeof withholdSchema>,
  what: string,
  state: string,
  parts: Pick<Parameters<typeof linkFault>[0], 'rule' | 'measured'>,
): Fault {
  const where = partsOf({ ...data, shape: 'apart', way: 'from' });
  const { cuts, safe, ...fault } = linkFault({
    ...where,
    ...parts,
    what,
    peers: data.peers,
    wording: { cluster: state },
  });
  return {
    ...fault,
    data: data as Fault['data'],
    wording: { nodes: state },
    byzantine: 'while-it-lasts',
    describe: () =>
      `${what} the traffic from ${describeSelection(data.nodes)} to ${data.peers?.join(', ') ?? 'all peers'}`,
  };
}
