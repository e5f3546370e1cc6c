import { qflowRegistry as registry } from '@qflow/plugin';
import { createRandom } from '@qflow/simulation';
import { expect, test } from 'vitest';
import { type RunConfiguration, runConfigurationSchema } from '../experiment/configuration.ts';
import { settingsSchema } from '../settings/settings.ts';
import { configured, startMsOf } from './configured.ts';
import { draw } from './draw.ts';
import { disksLost } from './draw-damage.ts';
import { hardy, swarm, tolerance } from './testing/swarms.ts';

const target = { tolerance };
const drawn = (seed: number, which = hardy, settings = settingsSchema.parse({})) =>
  draw({ registry, experiment: which, target, settings, random: createRandom(seed) });

const hasPermanentFault = ({ siege }: RunConfiguration): boolean => siege !== undefined;
/** Drawn once for all tests: the other swarm runs among these seeds take long to draw. */
const permanentFaults = Array.from({ length: 200 }, (_, seed) => drawn(seed)).filter(hasPermanentFault);
const lasting = ({ timeline }: RunConfiguration) => timeline.filter(({ lastsMs }) => lastsMs === null);
const kindsIn = ({ timeline }: RunConfiguration) => timeline.map(({ fault }) => fault.kind);

test('a permanent-fault run can be saved and run, and has one fault that never ends, which comes before all others', () => {
  for (const scenario of permanentFaults) {
    const saved = runConfigurationSchema.parse(JSON.parse(JSON.stringify(scenario)));
    expect(saved).toEqual(scenario);
    expect(configured(hardy, saved, registry).timeline).toHaveLength(scenario.timeline.length);

    expect(lasting(scenario)).toHaveLength(1);
    const startsMs = scenario.timeline.map(({ starts }) => startMsOf(starts));
    expect(startMsOf(lasting(scenario)[0]!.starts)).toBe(Math.min(...startsMs));
    expect(Math.max(...startsMs)).toBeLessThan(scenario.harmMs);
    expect(scenario.siege?.asksForMs).toBeLessThanOrEqual(scenario.harmMs);
  }
});

test('no permanent-fault run has a Byzantine node together with a lost disk, and none loses more disks than are tolerated', () => {
  for (const scenario of permanentFaults) {
    const kinds = kindsIn(scenario);
    const losses = kinds.filter((kind) => ['wipe', 'damage-blocks', 'damage-log'].includes(kind));
    expect(kinds.includes('lie') ? losses : []).toEqual([]);
    expect(disksLost(configured(hardy, scenario, registry).timeline, 1)).toBeLessThanOrEqual(1);
  }
});

test('permanent-fault runs differ in kind: in what lasts, in their setbacks, and in whether clients ask to the end', () => {
  expect(permanentFaults.flatMap(lasting).map(({ fault }) => fault.kind)).toEqual(
    expect.arrayContaining(['lie', 'latency', 'crash', 'partition']),
  );
  expect(permanentFaults.flatMap(kindsIn)).toEqual(expect.arrayContaining(['wipe', 'damage-blocks', 'replace']));
  expect(new Set(permanentFaults.map(({ siege, harmMs }) => siege?.asksForMs === harmMs)).size).toBe(2);
  expect(permanentFaults.some(({ conditions }) => (conditions?.limits.rashClients ?? 0) > 0)).toBe(true);
});

test('permanent-fault runs come only to a system that survives outages, and only without a ceiling', () => {
  const isAny = (which: typeof swarm, blastRadius?: number): boolean =>
    Array.from({ length: 12 }, (_, seed) => drawn(seed, which, settingsSchema.parse({ blastRadius }))).some(
      hasPermanentFault,
    );

  expect([isAny(hardy), isAny(swarm), isAny(hardy, 0.5)]).toEqual([true, false, false]);
});
