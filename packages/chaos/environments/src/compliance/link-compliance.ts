import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  type Cluster,
  type DirectedLink,
  type Environment,
  type LinkProbe,
  type LinkRuleInput,
  linkRuleSchema,
  RuleRefused,
  type Target,
} from '@qflow/core';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { fakeTarget } from './fake-target.ts';
import { liveHistory } from './live-history.ts';

/** What the links of every environment owe whoever puts rules on them. The target's nodes must connect by themselves. */
export function linkCompliance(name: string, environment: () => Environment, target: () => Target = fakeTarget): void {
  describe(`${name} as links`, () => {
    let directory: string;
    let history: ReturnType<typeof liveHistory>;
    let cluster: Cluster;

    beforeEach(async () => {
      directory = mkdtempSync(join(tmpdir(), 'links-'));
      history = liveHistory();
      const request = { target: target(), size: 4, seed: 1, runId: 'links-compliance', directory, history };
      cluster = await environment().deploy(request);
    });
    afterEach(async () => {
      await cluster?.stop();
      rmSync(directory, { recursive: true, force: true });
    });

    const links = () => cluster.links!;
    const way = (from: string, to: string): DirectedLink => ({ from, to });
    const both = (one: string, other: string): readonly DirectedLink[] => [way(one, other), way(other, one)];
    const around = (node: string): readonly DirectedLink[] =>
      cluster.nodes.flatMap((other) => (other.name === node ? [] : both(node, other.name)));

    async function apply(rule: LinkRuleInput, on: readonly DirectedLink[]): Promise<string> {
      const id = links().newRuleId();
      await links().apply({ id, rule: linkRuleSchema.parse(rule), links: on, seed: 1 });
      return id;
    }
    const probe = (on: readonly DirectedLink[], withinMs = 300, count = 5): Promise<readonly LinkProbe[]> =>
      links().probe({ links: on, count, everyMs: 2, withinMs });
    const middle = ({ delaysMs }: LinkProbe): number => [...delaysMs].sort((a, b) => a - b)[delaysMs.length >> 1]!;

    async function untilConnected(counts: readonly number[]): Promise<void> {
      for (let waitedMs = 0; ; waitedMs += 20) {
        const seen = (await cluster.observe(500)).map(({ connected }) => connected?.length ?? -1);
        if (seen.every((count, place) => count === counts[place])) {
          return;
        }
        expect(waitedMs, `connected: ${seen.join(', ')}`).toBeLessThan(60_000);
        await cluster.clock.sleep(20);
      }
    }

    test('a whole link carries every probe, at once', async () => {
      const [measured] = await probe([way('n1', 'n2')]);

      expect(measured).toMatchObject({ from: 'n1', to: 'n2', sent: 5, arrived: 5, broken: false });
      expect(middle(measured!)).toBeLessThan(50);
    });

    test('a cut keeps a node apart and leaves the other links alone, and all goes on after it', async () => {
      await probe(around('n1'));
      const id = await apply({ kind: 'cut' }, around('n1'));
      expect((await probe(around('n1'), 100)).map(({ arrived }) => arrived)).toEqual([0, 0, 0, 0, 0, 0]);
      expect((await probe(both('n2', 'n3'))).map(({ arrived }) => arrived)).toEqual([5, 5]);
      expect(await cluster.residue()).toMatchObject([{ kind: 'links.cut' }]);
      expect(await links().rules()).toMatchObject([{ id, rule: { kind: 'cut' } }]);
      expect((await links().counters(id)).some(({ effects }) => effects > 0)).toBe(true);

      await links().remove(id);
      await untilConnected([3, 3, 3, 3]);
      expect((await probe(around('n1'), 2_000)).every(({ arrived }) => arrived === 5)).toBe(true);
      expect(await cluster.residue()).toEqual([]);
      expect(await links().counters(id)).toEqual([]);
    });

    test('a cut in one direction leaves the other', async () => {
      await probe(both('n1', 'n2'));
      await apply({ kind: 'cut' }, [way('n1', 'n2')]);
      const [there, back] = await probe(both('n1', 'n2'), 100);

      expect(there).toMatchObject({ arrived: 0 });
      expect(back).toMatchObject({ arrived: 5 });
    });

    test('two delays add up, and taking one away leaves the other', async () => {
      const on = [way('n2', 'n1')];
      const one = await apply({ kind: 'delay', delayMs: 60 }, on);
      const other = await apply({ kind: 'delay', delayMs: 120 }, on);
      expect(middle((await probe(on, 2_000))[0]!)).toBeGreaterThanOrEqual(179);
      await links().remove(other);
      const left = middle((await probe(on, 2_000))[0]!);
      expect(left).toBeGreaterThanOrEqual(59);
      expect(left).toBeLessThan(179);
      await links().remove(one);
      expect(await links().rules()).toEqual([]);
    });

    test('a narrow link takes its time over what is large', async () => {
      const on = [way('n1', 'n3')];
      const id = await apply({ kind: 'bandwidth', bytesPerSecond: 100_000, burstBytes: 1_000 }, on);
      const [measured] = await links().probe({ links: on, count: 1, everyMs: 1, bytes: 21_000, withinMs: 5_000 });
      await links().remove(id);

      expect(measured!.delaysMs[0]).toBeGreaterThanOrEqual(190);
    });

    test('a reset breaks a link, which is made again once the rule is gone', async () => {
      await probe(both('n1', 'n2'));
      const id = await apply({ kind: 'reset' }, both('n1', 'n2'));
      await untilConnected([2, 2, 3, 3]);
      expect((await probe(both('n1', 'n2'), 200)).some(({ broken }) => broken)).toBe(true);
      await links().remove(id);
      await untilConnected([3, 3, 3, 3]);
    });

    test('undoing takes a rule away once, from exactly the process that held it', async () => {
      const id = await apply({ kind: 'stall' }, both('n1', 'n2'));
      const process = links().holder('stall')!;
      const lift = { undo: 'lift', harm: 'links.stall', on: id } as const;
      await cluster.undo({ ...lift, process: { ...process, startTime: 'another' } });
      expect(await links().rules()).toHaveLength(1);
      await cluster.undo({ ...lift, process });
      await cluster.undo({ ...lift, process });

      expect(await links().rules()).toEqual([]);
      expect(history.events.filter(({ process: who }) => who === 'nemesis')).toMatchObject([
        { f: 'links.stall', value: { rule: id }, phase: 'invoked' },
        { f: 'links.remove', value: { rule: id }, phase: 'invoked' },
      ]);
    });

    test('a link that is none is refused before anything changes', async () => {
      await expect(apply({ kind: 'cut' }, [...both('n1', 'n2'), way('n1', 'n9')])).rejects.toThrow(RuleRefused);
      expect(await links().rules()).toEqual([]);
      expect(await cluster.residue()).toEqual([]);
    });
  });
}
