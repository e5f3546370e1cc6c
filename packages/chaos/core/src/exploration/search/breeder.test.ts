import { qflowRegistry as registry } from '@qflow/plugin';
import { createRandom } from '@qflow/simulation';
import { expect, test } from 'vitest';
import { type RunConfiguration, runConfigurationSchema } from '../../experiment/configuration.ts';
import { greatestHarm, scheduleOf } from '../../experiment/schedule.ts';
import { limitOf } from '../../safety/gate.ts';
import { settingsSchema } from '../../settings/settings.ts';
import { configured } from '../configured.ts';
import { draw } from '../draw.ts';
import { disksLost } from '../draw-damage.ts';
import { hardy, swarm, tolerance } from '../testing/swarms.ts';
import { Breeder } from './breeder.ts';
import { momentOf, stopAt } from './moment.ts';

const settings = settingsSchema.parse({});
const target = { tolerance, reports: ['vote', 'never'] };
const givingUp = momentOf({ event: 'vote', value: { kind: 'nullify', view: 3, digest: '0a1b' } });
const has = (kind: string, { timeline }: RunConfiguration): boolean =>
  timeline.some(({ fault }) => fault.kind === kind);

/** The outages of a search in a system that shows something new under one kind of fault only. */
function bred(fruitful: string, seed = 1): readonly RunConfiguration[] {
  const breeder = new Breeder();
  return Array.from({ length: 80 }, (_, world) => {
    const outage = breeder.next({
      registry,
      experiment: hardy,
      target,
      settings,
      random: createRandom(seed).stream(`${world}`),
    });
    const features = has(fruitful, outage) ? ['usual', `new ${world}`] : ['usual'];
    breeder.learn(outage, features, { events: 1_000, moments: { [givingUp]: 50 } });
    return outage;
  });
}

test('search comes back to the faults under which new things show', () => {
  const withCuts = (fruitful: string): number =>
    [1, 2, 3, 4, 5, 6].flatMap((seed) => bred(fruitful, seed)).filter((one) => has('partition', one)).length;

  expect(withCuts('partition')).toBeGreaterThan(1.5 * withCuts('restart'));
});

test('search has nodes die at moments that it has seen, by their sort', () => {
  const stop = { event: 'vote', nth: 1, where: { kind: 'nullify' } };
  const faults = bred('restart').flatMap(({ timeline }) => timeline.map(({ fault }) => fault));

  expect(stopAt(givingUp, 1)).toEqual(stop);
  expect(faults).toContainEqual(expect.objectContaining({ kind: 'crash-loop', ...stop }));
});

test('the same seed breeds the same worlds', () => {
  expect(bred('pause')).toEqual(bred('pause'));
});

test('every outage can be saved and run, and loses no more disks than are tolerated', () => {
  const harmed = [...bred('wipe'), ...bred('damage-log', 2)].map((configuration) => {
    const outage = configured(hardy, runConfigurationSchema.parse(JSON.parse(JSON.stringify(configuration))), registry);
    const most = greatestHarm(scheduleOf(outage, settings, createRandom(1)), 1, 4);
    expect(most).toBeLessThanOrEqual(limitOf({ nodes: 4, tolerance: 1, experiment: outage }));
    expect(disksLost(outage.timeline, 1)).toBeLessThanOrEqual(1);
    expect((outage.baselineMs / 1_000) * outage.workload.ratePerSecond).toBeGreaterThanOrEqual(10);
    return most;
  });

  expect(Math.max(...harmed)).toBeGreaterThan(2);
});

test('outages come only to a system that survives them, and only without a ceiling', () => {
  const isAny = (one: typeof swarm, blastRadius?: number): boolean =>
    Array.from({ length: 12 }, (_, seed) =>
      draw({
        registry,
        experiment: one,
        target,
        settings: settingsSchema.parse({ blastRadius }),
        random: createRandom(seed),
      }),
    ).some(({ isOutage }) => isOutage === true);

  expect([isAny(hardy), isAny(swarm), isAny(hardy, 0.5)]).toEqual([true, false, false]);
  expect(limitOf({ nodes: 4, tolerance: 1, experiment: configured(swarm, bred('crash')[0]!, registry) })).toBe(1);
});
