import { type AppliedRule, CLIENTS, type Cluster, type DirectedLink, type LinkRule, RuleRefused } from '@qflow/core';
import { describe, expect, test } from 'vitest';
import { fakeTarget } from '../compliance/fake-target.ts';
import { liveHistory } from '../compliance/live-history.ts';
import { simulation } from './simulation.ts';

async function deployed() {
  const history = liveHistory();
  const cluster = await simulation().deploy({ target: fakeTarget(), size: 4, seed: 1, runId: 'run', history });
  return { cluster, links: cluster.links!, history };
}

const link: DirectedLink = { from: 'n1', to: 'n2' };
const back: DirectedLink = { from: 'n2', to: 'n1' };
const delay = (delayMs: number): LinkRule => ({ kind: 'delay', delayMs, jitterMs: 0, distribution: 'uniform' });
const ruled = (cluster: Cluster, rule: LinkRule, ...links: DirectedLink[]): AppliedRule => ({
  id: cluster.links!.newRuleId(),
  rule,
  links,
  seed: 7,
});
const few = { count: 20, everyMs: 5, withinMs: 200 };
const ask = async (cluster: Cluster, node: number, withinMs: number) => {
  const startNs = cluster.clock.nowNs();
  const { type } = await cluster.client(cluster.nodes[node]!).apply({ f: 'say', value: 1 }, withinMs);
  return { type, tookMs: (cluster.clock.nowNs() - startNs) / 1e6 };
};

describe('rules on simulated links', () => {
  test('show in probes of the links that they are on, and on no others', async () => {
    const { cluster, links, history } = await deployed();
    const applied = ruled(cluster, delay(40), link);
    await links.apply(applied);
    const [slow, other] = await links.probe({ links: [link, back], ...few });
    expect(slow).toMatchObject({ sent: 20, arrived: 20, broken: false });
    expect(Math.min(...slow!.delaysMs)).toBeGreaterThanOrEqual(40);
    expect(Math.max(...other!.delaysMs)).toBeLessThan(2);
    expect(await links.rules()).toEqual([applied]);
    expect(await links.counters(applied.id)).toEqual([{ ...link, bytes: 80, effects: 20, heldBytes: 0 }]);
    expect(history.events).toContainEqual(
      expect.objectContaining({ f: 'links.delay', value: { rule: applied.id, links: [link] }, phase: 'invoked' }),
    );
  });

  test('are changed under their id, and undone by it, again and again', async () => {
    const { cluster, links } = await deployed();
    const applied = ruled(cluster, delay(40), link);
    await links.apply(applied);
    await links.apply({ ...applied, rule: delay(5) });
    const [changed] = await links.probe({ links: [link], ...few });
    expect(Math.max(...changed!.delaysMs)).toBeLessThan(10);
    expect(await cluster.residue()).toMatchObject([{ kind: 'links.delay' }]);

    const undo = { undo: 'lift', harm: 'links.delay', on: applied.id, process: links.holder('delay')! } as const;
    await cluster.undo(undo);
    await cluster.undo(undo);
    expect([await cluster.residue(), await links.rules(), await links.counters(applied.id)]).toEqual([[], [], []]);
  });

  test('cut what they cut until they are gone; each of two leaves the other', async () => {
    const { cluster, links } = await deployed();
    const [one, two] = [ruled(cluster, { kind: 'cut' }, link), ruled(cluster, { kind: 'cut' }, link, back)];
    await links.apply(one);
    await links.apply(two);
    await links.remove(two.id);
    const [cut, whole] = await links.probe({ links: [link, back], ...few });
    expect([cut?.arrived, whole?.arrived]).toEqual([0, 20]);
    await links.remove(one.id);
    expect((await links.probe({ links: [link], ...few }))[0]).toMatchObject({ arrived: 20 });
  });

  test('hit a share of the connections where they say so', async () => {
    const { cluster, links } = await deployed();
    const all = cluster.nodes.flatMap(({ name: from }) =>
      cluster.nodes.filter(({ name }) => name !== from).map(({ name: to }) => ({ from, to })),
    );
    await links.apply({ ...ruled(cluster, { kind: 'cut' }, ...all), connectionShare: 0.5 });
    const cut = (await links.probe({ links: all, ...few })).filter(({ arrived }) => arrived === 0).length;
    expect(cut).toBeGreaterThan(0);
    expect(cut).toBeLessThan(all.length);
  });

  test('stand between clients and a node too', async () => {
    const { cluster, links } = await deployed();
    const slow = ruled(cluster, delay(30), { from: CLIENTS, to: 'n1' }, { from: 'n1', to: CLIENTS });
    await links.apply(slow);
    expect((await ask(cluster, 0, 500)).tookMs).toBeGreaterThanOrEqual(60);
    expect((await ask(cluster, 1, 500)).tookMs).toBeLessThan(30);
    await links.remove(slow.id);
    await links.apply(ruled(cluster, { kind: 'cut' }, { from: CLIENTS, to: 'n1' }));
    expect((await ask(cluster, 0, 500)).type).not.toBe('ok');
  });

  test.each([
    [{ kind: 'cut' }, { from: 'n1', to: 'n9' }, 'There is no node "n9" for a rule from n1 to n9.'],
    [{ kind: 'cut' }, { from: 'n1', to: 'n1' }, 'A link has two ends, so there is none from n1 to n1.'],
    [{ kind: 'message-loss', share: 1 }, { from: CLIENTS, to: 'n1' }, 'A message-loss acts on messages between nodes'],
    [{ kind: 'message-loss', share: 2 }, link, 'The share of a "message-loss" has to be from 0 to 1, not 2.'],
  ] as const)('are refused, with nothing changed: %j', async (rule, on, message) => {
    const { cluster, links } = await deployed();
    const refused = links.apply(ruled(cluster, rule, back, on));
    await expect(refused).rejects.toThrow(RuleRefused);
    await expect(refused).rejects.toThrow(message);
    expect(await links.rules()).toEqual([]);
    expect((await links.probe({ links: [back], ...few }))[0]).toMatchObject({ arrived: 20 });
  });
});
