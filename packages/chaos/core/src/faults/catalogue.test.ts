import { faultCatalogue, faultFrom } from '@qflow/plugin';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { FaultData } from './fault.ts';

const count = fc.oneof(fc.integer({ min: 1, max: 9 }), fc.constant('tolerance'));
const nodes = fc.oneof(
  fc.constant('leader'),
  fc.record({ role: fc.constantFrom('leader', 'follower', 'any'), count }),
  fc.record({ names: fc.array(fc.string(), { minLength: 1, maxLength: 3 }) }),
  fc.record({ sameAs: fc.string() }),
);
const kinds = Object.keys(faultCatalogue) as (keyof typeof faultCatalogue)[];

test('every fault comes back from its data, through JSON too', async () => {
  await fc.assert(
    fc.property(fc.constantFrom(...kinds), nodes, (kind, selection) => {
      const { examples = [{}] } = faultCatalogue[kind] as { readonly examples?: readonly object[] };
      for (const options of examples) {
        const fault = faultFrom({ kind, nodes: selection, ...options } as unknown as FaultData);
        const again = faultFrom(JSON.parse(JSON.stringify(fault.data)) as FaultData);

        expect(fault.data).toMatchObject(options);
        expect(again.data).toEqual(fault.data);
        expect(again.describe()).toBe(fault.describe());
        expect(fault.needs.length).toBeGreaterThan(0);
        expect(fault.wording).toBeDefined();
      }
    }),
  );
});

test.each([
  [{ kind: 'melt', nodes: 'leader' }],
  [{ kind: 'crash', nodes: 'nobody' }],
  [{ kind: 'crash', nodes: 'leader', force: true }],
  [{ kind: 'damage-log', nodes: 'leader' }],
  [{ kind: 'partition', nodes: 'leader', shape: 'spiral' }],
  [{ kind: 'latency', nodes: 'all' }],
  [{ kind: 'latency', nodes: 'all', delayMs: Number.NaN }],
  [{ kind: 'packet-loss', nodes: 'all', share: 1.5 }],
  [{ kind: 'slow', nodes: 'leader', stoppedShare: [0.5, 1] }],
  [{ kind: 'slow-disk', nodes: 'leader', syncMs: [50, 2_000] }],
  [{ kind: 'skew-clock', nodes: 'leader' }],
  [{ kind: 'skew-clock', nodes: 'leader', rate: 0 }],
])('refuses %j', (data) => {
  expect(() => faultFrom(data)).toThrow();
});
