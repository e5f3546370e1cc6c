import type { Random } from '@qflow/ports';
import type { EntryData, RunConfiguration } from '../../experiment/configuration.ts';
import { faultFrom } from '../../faults/catalogue.ts';
import type { Fault, FaultData } from '../../faults/fault.ts';
import { harmsNoMoreThanAllowed } from '../allowed.ts';
import { configured, startMsOf } from '../configured.ts';
import { overAtMs, spoilsDisk } from '../draw-damage.ts';
import type { DrawRequest } from '../request.ts';

/** The share of those swarm runs that leave every node its votes. */
const BARE_QUORUMS = 0.8;
/** Longer than anybody may wait, after faults that came late. */
const STAYS_AWAY_MS = 10_000;

/**
 * As many nodes as may fail stay dead for long after all other harm is over, and nobody asks for anything new. Each of the others is
 * needed then, and no returning node tells it what it lacks (TigerBeetle, "Simulation Testing for Liveness", 2023).
 */
export function drawBareQuorum(request: DrawRequest, configuration: RunConfiguration): RunConfiguration {
  const { experiment, target, registry, random } = request;
  const tolerance = target.tolerance(configuration.nodes);
  const { timeline, harmMs, isOutage } = configuration;
  const faults = timeline.map(({ fault }) => registry.fault(fault as FaultData));
  if (tolerance === 0 || faults.some(takesVotes) || random.unit() >= BARE_QUORUMS) return configuration;
  const lasting = timeline.filter(({ fault, lastsMs }) => fault.kind === 'crash' && (lastsMs ?? 0) >= harmMs);
  const others = timeline.filter((entry) => !lasting.includes(entry));
  const passing = configured(experiment, { ...configuration, timeline: others }, registry);
  const overMs = Math.max(harmMs, overAtMs(passing.timeline, harmMs));
  // Only an outage has room for it amid other harm.
  const atMs = isOutage === true ? random.between(0, harmMs - 1) : overMs;
  const fault = faultFrom({ kind: 'crash', nodes: { role: 'any', count: 'tolerance' } }).data;
  const deaths = lasting.length > 0 ? lasting : [{ label: null, starts: { atMs }, fault, lastsMs: 1, repeats: null }];
  const prolonged = deaths.map((death) => ({ ...death, lastsMs: overMs + STAYS_AWAY_MS - startMsOf(death.starts) }));
  const cuts = isOutage === true && lasting.length === 0 ? drawPowerCuts(configuration, tolerance, atMs, random) : [];
  const bare: RunConfiguration = {
    ...configuration,
    harmMs: Math.max(harmMs, ...deaths.map(({ starts }) => startMsOf(starts) + 1)),
    timeline: [...others, ...prolonged],
    endsQuietly: true,
    endsBare: true,
  };
  const wishes = [cuts, cuts.slice(1), []].map((some) => ({ ...bare, timeline: [...bare.timeline, ...some] }));
  return (
    wishes.find((wish) => harmsNoMoreThanAllowed(configured(experiment, wish, registry), request)) ?? configuration
  );
}

/** All the living lose their power at once, so that nobody is left who remembers more than its disk does. */
function drawPowerCuts({ nodes, harmMs }: RunConfiguration, dead: number, fromMs: number, random: Random): EntryData[] {
  const fault = faultFrom({ kind: 'crash', nodes: { role: 'any', count: nodes - dead } }).data;
  return Array.from({ length: random.between(0, 2) }, () => {
    const starts = { atMs: random.between(fromMs, harmMs - 1) };
    return { label: null, starts, fault, lastsMs: random.between(5, 200), repeats: null };
  });
}

/** A node that lost its data or its membership needs all others to get them back. */
const takesVotes = (fault: Fault): boolean =>
  spoilsDisk(fault) || fault.traits?.includes('changes-membership') === true;
