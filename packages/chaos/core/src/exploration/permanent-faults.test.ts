import { qflowRegistry as registry } from '@qflow/plugin';
import { createRandom } from '@qflow/simulation';
import { expect, test } from 'vitest';
import { type RunConfiguration, runConfigurationSchema } from '../experiment/configuration.ts';
import { settingsSchema } from '../settings/settings.ts';
import { configured, startMsOf } from './configured.ts';
import { draw } from './draw.ts';
import { disksLost } from './draw-damage.ts';
import { hardy, storm, tolerance } from './testing/storms.ts';

const target = { tolerance };
const drawn = (seed: number, which = hardy, settings = settingsSchema.parse({})) =>
  draw({ registry, experiment: which, target, settings, random: createRandom(seed) });

const isSiege = ({ siege }: RunConfiguration): boolean => siege !== undefined;
/** Drawn once for all tests: the other storms among these seeds take long to draw. */
const sieges = Array.from({ length: 200 }, (_, seed) => drawn(seed)).filter(isSiege);
const lasting = ({ timeline }: RunConfiguration) => timeline.filter(({ lastsMs }) => lastsMs === null);
const kindsIn = ({ timeline }: RunConfiguration) => timeline.map(({ fault }) => fault.kind);

test('a siege can be saved and run, and has one fault that never ends, which comes before all others', () => {
  for (const siege of sieges) {
    const saved = runConfigurationSchema.parse(JSON.parse(JSON.stringify(siege)));
    expect(saved).toEqual(siege);
    expect(configured(hardy, saved, registry).timeline).toHaveLength(siege.timeline.length);

    expect(lasting(siege)).toHaveLength(1);
    const startsMs = siege.timeline.map(({ starts }) => startMsOf(starts));
    expect(startMsOf(lasting(siege)[0]!.starts)).toBe(Math.min(...startsMs));
    expect(Math.max(...startsMs)).toBeLessThan(siege.harmMs);
    expect(siege.siege?.asksForMs).toBeLessThanOrEqual(siege.harmMs);
  }
});

test('no siege has a liar together with a lost disk, and none loses more disks than are tolerated', () => {
  for (const siege of sieges) {
    const kinds = kindsIn(siege);
    const losses = kinds.filter((kind) => ['wipe', 'damage-blocks', 'damage-log'].includes(kind));
    expect(kinds.includes('lie') ? losses : []).toEqual([]);
    expect(disksLost(configured(hardy, siege, registry).timeline, 1)).toBeLessThanOrEqual(1);
  }
});

test('sieges differ in kind: in what lasts, in their setbacks, and in whether clients ask to the end', () => {
  expect(sieges.flatMap(lasting).map(({ fault }) => fault.kind)).toEqual(
    expect.arrayContaining(['lie', 'latency', 'crash', 'partition']),
  );
  expect(sieges.flatMap(kindsIn)).toEqual(expect.arrayContaining(['wipe', 'damage-blocks', 'replace']));
  expect(new Set(sieges.map(({ siege, harmMs }) => siege?.asksForMs === harmMs)).size).toBe(2);
  expect(sieges.some(({ conditions }) => (conditions?.limits.rashClients ?? 0) > 0)).toBe(true);
});

test('sieges come only to a system that survives outages, and only without a ceiling', () => {
  const isAny = (which: typeof storm, blastRadius?: number): boolean =>
    Array.from({ length: 12 }, (_, seed) => drawn(seed, which, settingsSchema.parse({ blastRadius }))).some(isSiege);

  expect([isAny(hardy), isAny(storm), isAny(hardy, 0.5)]).toEqual([true, false, false]);
});
