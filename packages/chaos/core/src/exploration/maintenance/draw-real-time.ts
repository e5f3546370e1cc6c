import type { Random } from '@qflow/ports';
import type { RunConfiguration } from '../../experiment/configuration.ts';
import type { FaultData } from '../../faults/fault.ts';
import { pickGenerator } from '../../plugin/generators.ts';
import { mayHaveOutages } from '../outage/draw-outage.ts';
import type { DrawRequest } from '../request.ts';
import { one } from '../swarm/weather.ts';
import { drawProcedure, type Episode, inTurn, offeredSteps } from './draw-maintenance.ts';

const pick = <Value>(values: readonly Value[], random: Random): Value => values[random.between(0, values.length - 1)]!;

const powerFailure = (random: Random): FaultData => ({
  kind: 'power-failure',
  ...(random.unit() < 0.7 && {
    on: pick(['write', 'sync', 'rename'], random),
    when: pick(['before', 'after'], random),
  }),
  keep: pick(['nothing', 'nothing', 'metadata', 'random'], random),
  filesystem: pick(['xfs', 'ext4'], random),
});

const diskFaults: readonly ((random: Random) => FaultData)[] = [
  powerFailure,
  (random) => ({ kind: 'disk-error', on: pick(['sync', 'write'], random), nth: random.between(1, 8) }),
  () => ({ kind: 'full-disk', reboot: true }),
];

const linkFaults: readonly FaultData[] = [
  { kind: 'reset-links' },
  { kind: 'stall-links' },
  { kind: 'partition', shape: 'aside' },
  { kind: 'partition', way: 'from' },
  { kind: 'short-connections', bytes: 20_000 },
];

/**
 * A scenario for real processes. Real runs are few, so each aims at all the code that simulation replaces: it has a fault of links,
 * one of a disk, and an operator procedure. The power fails everywhere, since peers would cover up the loss of one node: once
 * before write-back has saved the first data, and once at the end.
 */
export function drawRealTime(request: DrawRequest): RunConfiguration {
  const { random } = request;
  const underLoad = (name: string, generate: (random: Random) => FaultData): Episode => ({
    steps: offeredSteps(request, random.stream(name), (stream) => [{ nodes: one, ...generate(stream) }]),
    isQuiet: false,
  });
  const links = underLoad('links', (stream) => pick(linkFaults, stream));
  const disk = underLoad('disk', (stream) => pickGenerator(diskFaults, stream)(stream));
  const blackout = (name: string): Episode => underLoad(name, (stream) => ({ ...powerFailure(stream), nodes: 'all' }));
  const episodes = mayHaveOutages(request)
    ? [
        links,
        blackout('early blackout'),
        drawProcedure(request, random.stream('procedure')),
        disk,
        blackout('late blackout'),
      ]
    : [links, disk];
  return { ...inTurn(request, episodes), conditions: null, isRealTime: true };
}
