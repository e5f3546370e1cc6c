import type { Random } from '@qflow/ports';
import type { EntryData } from '../../experiment/configuration.ts';
import { faultFrom } from '../../faults/catalogue.ts';
import type { FaultData } from '../../faults/fault.ts';
import { one } from '../storm/weather.ts';

/** Until the faults before it are healed: each lasts as much longer as its proof took. */
const CALM_MS = 400;
export const AFTERMATH_MS = 2_400;

/**
 * The end of an outage: a node that lost its disk catches up over bad links, and nothing else happens. Amid other harm a node that
 * waits for a lost message in vain is soon freed by a restart or a new link. Here it stays stuck, and shows.
 * @param loser the label of the entry whose node loses its disk
 */
export function drawAftermath(fromMs: number, loser: string, random: Random): readonly EntryData[] {
  const links: FaultData =
    random.unit() < 0.8
      ? { kind: 'message-fault', what: 'loss', share: random.between(25, 65) / 100 }
      : { kind: 'latency', delayMs: random.between(100, 500), jitterMs: 50 };
  const entry = (fault: FaultData, atMs: number, lastsMs: number): EntryData => {
    return { label: null, starts: { atMs }, fault: faultFrom(fault).data, lastsMs, repeats: null };
  };
  return [
    entry({ kind: 'wipe', nodes: one }, fromMs + CALM_MS, 100),
    entry({ ...links, nodes: { sameAs: loser } }, fromMs + CALM_MS + 1, AFTERMATH_MS - CALM_MS),
  ];
}
