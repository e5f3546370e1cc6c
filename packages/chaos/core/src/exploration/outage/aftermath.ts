import type { Random } from '@qflow/ports';
import type { EntryData } from '../../experiment/configuration.ts';
import type { FaultData } from '../../faults/fault.ts';
import { pickGenerator } from '../../plugin/generators.ts';
import type { DrawRequest } from '../request.ts';
import { one } from '../swarm/weather.ts';

/** Until the faults before it are healed: each lasts as much longer as its proof took. */
const CALM_MS = 400;
export const AFTERMATH_MS = 2_400;

/**
 * The end of an outage: a node that lost its disk catches up over bad links, and nothing else happens. Amid other harm a node that
 * waits for a lost message in vain is soon freed by a restart or a new link. Here it stays stuck, and shows.
 * @param loser the label of the entry whose node loses its disk
 */
export function drawAftermath(
  { registry, target }: DrawRequest,
  fromMs: number,
  loser: string,
  random: Random,
): readonly EntryData[] {
  const links = pickGenerator(registry.generators.catchingUp, random)(random, target.messages ?? []);
  const entry = (fault: FaultData, atMs: number, lastsMs: number): EntryData => {
    return { label: null, starts: { atMs }, fault: registry.fault(fault).data, lastsMs, repeats: null };
  };
  return [
    entry({ kind: 'wipe', nodes: one }, fromMs + CALM_MS, 100),
    entry({ ...links, nodes: { sameAs: loser } }, fromMs + CALM_MS + 1, AFTERMATH_MS - CALM_MS),
  ];
}
