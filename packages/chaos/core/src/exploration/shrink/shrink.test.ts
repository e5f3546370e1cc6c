import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { EntryData, RunConfiguration } from '../../experiment/configuration.ts';
import { shrink } from './shrink.ts';
import { simplerValues } from './simpler-values.ts';

const kinds = ['crash', 'pause', 'restart', 'wipe', 'terminate'];

const entries = fc.record<EntryData>({
  label: fc.constant(null),
  starts: fc.oneof(
    fc.record({ atMs: fc.integer({ min: 0, max: 4_000 }) }),
    fc.record({
      afterMs: fc.integer({ min: 0, max: 4_000 }),
      when: fc.constant({ event: 'proposal-half-sent', nth: 1, where: {} }),
    }),
  ),
  fault: fc.record({
    kind: fc.constantFrom(...kinds),
    nodes: fc.record({
      role: fc.constantFrom('any', 'follower'),
      count: fc.oneof(fc.integer({ min: 1, max: 3 }), fc.constant('tolerance')),
    }),
  }),
  lastsMs: fc.option(fc.integer({ min: 50, max: 2_000 })),
  repeats: fc.option(fc.record({ everyMs: fc.constant(100), times: fc.integer({ min: 1, max: 5 }) })),
});

const share = fc.integer({ min: 0, max: 100 }).map((hundredths) => hundredths / 100);
const limit = fc.option(fc.integer({ min: 1_000, max: 1_000_000 }));
/** Such a value for some of the nodes. */
const ofSome = <Value>(model: { [Name in keyof Value]: fc.Arbitrary<Value[Name]> }) =>
  fc
    .uniqueArray(fc.nat({ max: 3 }), { maxLength: 3 })
    .chain((nodes) => fc.tuple(...nodes.map((node) => fc.record(model).map((value) => ({ node, ...value })))));
const configurations = fc
  .record<RunConfiguration>({
    nodes: fc.integer({ min: 4, max: 10 }),
    clients: fc.integer({ min: 1, max: 10 }),
    conditions: fc.option(
      fc.record({
        link: fc.option(
          fc.record({
            delayMs: fc.nat({ max: 20 }),
            jitterMs: fc.nat({ max: 20 }),
            loss: share,
            duplicate: share,
            reorder: share,
          }),
        ),
        limits: fc.record({ linkQueueBytes: limit }),
        machines: ofSome({
          stepMs: share,
          inboxBytes: limit,
          descriptors: limit,
          connections: limit,
          workers: fc.integer({ min: 1, max: 8 }),
          stepMemoryBytes: limit,
        }),
        disks: ofSome({ writeMs: share, syncMs: share, tearing: share }),
        clocks: ofSome({
          rate: share.map((more) => 1 + more / 20),
          jump: fc.option(fc.record({ atMs: fc.nat({ max: 2_000 }), byMs: fc.integer({ min: -9_000, max: 9_000 }) })),
        }),
      }),
    ),
    workload: fc.option(
      fc.record({
        name: fc.constant('register'),
        options: fc.record({
          keys: fc.integer({ min: 1, max: 6 }),
          ratePerSecond: fc.integer({ min: 1, max: 100 }),
          mix: fc.record({ read: fc.nat({ max: 9 }), write: fc.nat({ max: 9 }), cas: fc.nat({ max: 9 }) }),
          timeoutMs: fc.constant(2_000),
        }),
      }),
    ),
    baselineMs: fc.integer({ min: 500, max: 2_000 }),
    harmMs: fc.integer({ min: 1_000, max: 8_000 }),
    timeline: fc.array(entries, { maxLength: 6 }),
    isTimed: fc.boolean(),
  })
  .map((whole) => ({ ...whole, clients: Math.min(whole.clients, whole.nodes) }));

/** A fake bug: a run fails when it has faults of these kinds, so many nodes, and so long a window. */
const bugs = fc.record({
  kinds: fc.uniqueArray(fc.constantFrom(...kinds), { maxLength: 2 }),
  nodes: fc.integer({ min: 1, max: 7 }),
  harmMs: fc.integer({ min: 500, max: 3_000 }),
});
type Bug = { readonly kinds: readonly string[]; readonly nodes: number; readonly harmMs: number };

const failsWith =
  ({ kinds: needed, nodes, harmMs }: Bug) =>
  async (run: RunConfiguration): Promise<boolean> =>
    run.nodes >= nodes &&
    run.harmMs >= harmMs &&
    needed.every((kind) => run.timeline.some(({ fault }) => fault.kind === kind));

test('leaves what the failure needs, and nothing else', async () => {
  await fc.assert(
    fc.property(configurations, bugs, async (configuration, bug) => {
      const fails = failsWith(bug);
      fc.pre(await fails(configuration));
      const shrunk = await shrink({ configuration, fails, isOver: () => false });

      expect(shrunk.isMinimal).toBe(true);
      expect(await fails(shrunk.configuration)).toBe(true);
      const { timeline, nodes, conditions, clients } = shrunk.configuration;
      expect(timeline.map(({ fault }) => fault.kind).sort()).toEqual([...bug.kinds].sort());
      expect({ nodes, conditions, clients }).toEqual({ nodes: bug.nodes, conditions: null, clients: 1 });
      expect(shrunk.configuration.harmMs).toBeLessThan(bug.harmMs + 100);
    }),
  );
});

test('nothing that is one step simpler than the outcome fails, whatever the failure needs', async () => {
  await fc.assert(
    fc.property(configurations, fc.integer(), async (configuration, salt) => {
      // A failure without rhyme or reason: whether a configuration shows it depends on all of it.
      const key = JSON.stringify(configuration);
      const fails = async (run: RunConfiguration) =>
        JSON.stringify(run) === key ||
        [...JSON.stringify(run)].reduce((sum, c) => (sum * 31 + c.charCodeAt(0) + salt) | 0, 7) % 3 === 0;
      const shrunk = await shrink({ configuration, fails, isOver: () => false });

      expect(await fails(shrunk.configuration)).toBe(true);
      for (const simpler of simplerValues(shrunk.configuration)) expect(await fails(simpler)).toBe(false);
      for (const left of shrunk.configuration.timeline) {
        const timeline = shrunk.configuration.timeline.filter((entry) => entry !== left);
        expect(await fails({ ...shrunk.configuration, timeline })).toBe(false);
      }
    }),
    { numRuns: 50 },
  );
});

test('stops when the time is over, with one that was seen to fail', async () => {
  await fc.assert(
    fc.property(configurations, bugs, fc.nat({ max: 30 }), async (configuration, bug, allowed) => {
      fc.pre(await failsWith(bug)(configuration));
      let runs = 0;
      const fails = async (run: RunConfiguration) => {
        runs += 1;
        return failsWith(bug)(run);
      };
      const shrunk = await shrink({ configuration, fails, isOver: () => runs >= allowed });

      expect(runs).toBeLessThanOrEqual(allowed);
      expect(shrunk.tried).toBe(runs);
      expect(await failsWith(bug)(shrunk.configuration)).toBe(true);
    }),
  );
});

test('never asks for the same run twice', async () => {
  await fc.assert(
    fc.property(configurations, bugs, async (configuration, bug) => {
      fc.pre(await failsWith(bug)(configuration));
      const asked: string[] = [];
      await shrink({
        configuration,
        fails: (run) => {
          asked.push(JSON.stringify(run));
          return failsWith(bug)(run);
        },
        isOver: () => false,
      });

      expect(new Set(asked).size).toBe(asked.length);
      expect(asked).not.toContain(JSON.stringify(configuration));
    }),
  );
});
