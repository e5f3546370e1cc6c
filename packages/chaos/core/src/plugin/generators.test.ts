import { createRandom } from '@qflow/simulation';
import { expect, test } from 'vitest';
import { configured } from '../exploration/configured.ts';
import { draw } from '../exploration/draw.ts';
import { hardy, tolerance } from '../exploration/testing/swarms.ts';
import type { FaultOptions } from '../faults/fault-options.ts';
import { pause } from '../faults/pause.ts';
import { settingsSchema } from '../settings/settings.ts';
import { coreRegistry } from './core-plugin.ts';
import type { Registry } from './registry.ts';

const longGc = ({ nodes }: FaultOptions) => ({
  ...pause({ nodes }),
  name: 'long-gc',
  data: { kind: 'long-gc', nodes },
});

function generatedFaults(registry: Registry): readonly string[] {
  const request = { experiment: hardy, target: { tolerance }, settings: settingsSchema.parse({}), registry };
  return Array.from({ length: 12 }, (_, seed) => draw({ ...request, random: createRandom(seed) }))
    .flatMap((scenario) => configured(hardy, scenario, registry).timeline)
    .map(({ fault }) => fault.name);
}

test('the core alone generates scenarios from its own faults', () => {
  expect(generatedFaults(coreRegistry)).toEqual(expect.arrayContaining(['crash', 'pause', 'partition', 'latency']));
});

test("a plugin's fault enters scenarios through a generator, and only so", () => {
  const plugin = { name: 'mine', faults: { 'long-gc': longGc } };
  const generators = { ofOne: [() => ({ kind: 'long-gc' })] };

  expect(generatedFaults(coreRegistry.with({ ...plugin, generators }))).toContain('long-gc');
  expect(generatedFaults(coreRegistry.with(plugin))).not.toContain('long-gc');
});
