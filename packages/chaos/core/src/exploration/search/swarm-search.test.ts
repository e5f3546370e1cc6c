import { qflowRegistry as registry } from '@qflow/plugin';
import { createRandom } from '@qflow/simulation';
import { expect, test } from 'vitest';
import { type RunConfiguration, runConfigurationSchema } from '../../experiment/configuration.ts';
import { settingsSchema } from '../../settings/settings.ts';
import { configured, startMsOf } from '../configured.ts';
import { hardy, tolerance } from '../testing/swarms.ts';
import { Search } from './search.ts';

function searched(featureOf: (world: number) => string): readonly RunConfiguration[] {
  const settings = settingsSchema.parse({});
  const search = new Search({
    registry,
    experiments: [hardy],
    target: { tolerance },
    settings,
    random: createRandom(1),
  });
  return Array.from({ length: 20 }, (_, world) => {
    const candidate = search.next();
    search.learn(candidate, [featureOf(world)]);
    return candidate.configuration;
  });
}

const fruitful = searched((world) => `new ${world}`);
/** Only search shortens the baseline. Less load makes it longer, for as many operations. */
const isSmall = ({ baselineMs, workload }: RunConfiguration): boolean =>
  baselineMs < hardy.baselineMs || (baselineMs / 1_000) * Number(workload?.options.ratePerSecond) < 19;

test('search tries small swarm runs of every kind, and now and then one of full size', () => {
  const small = fruitful.filter(isSmall);
  const kinds = small.map(({ siege, isOutage }) => (siege ? 'permanent-fault' : isOutage ? 'outage' : 'tolerated'));

  expect(new Set(kinds)).toEqual(new Set(['permanent-fault', 'outage', 'tolerated']));
  expect(fruitful.length - small.length).toBe(2);
});

test('a small swarm run can be saved and run, and has few nodes, early harm, and enough operations for a steady state', () => {
  for (const small of fruitful.filter(isSmall)) {
    const run = configured(hardy, runConfigurationSchema.parse(JSON.parse(JSON.stringify(small))), registry);

    expect(small).toMatchObject({ nodes: 4, endsQuietly: true });
    expect(Math.min(...small.timeline.map(({ starts }) => startMsOf(starts)))).toBeLessThan(0.6 * hardy.harmMs);
    expect((run.baselineMs / 1_000) * run.workload.ratePerSecond).toBeGreaterThanOrEqual(16);
    const untilMs = small.conditions?.limits.diskErrors?.untilMs ?? 0;
    expect(untilMs).toBeLessThanOrEqual(small.baselineMs + small.harmMs);
  }
});

test('each small swarm run that shows nothing new is followed by one of full size', () => {
  const sizes = searched(() => 'usual').map((one) => (isSmall(one) ? 'small' : 'full'));

  expect(sizes.slice(0, 6)).toEqual(['small', 'small', 'full', 'small', 'full', 'small']);
});
