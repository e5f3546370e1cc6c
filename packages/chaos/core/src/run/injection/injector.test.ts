import { isFaultEvent } from '@qflow/checkers';
import { damageBlocks } from '@qflow/plugin';
import { type FakeCluster, type Flaws, fakeCluster, virtualClock } from '@qflow/testkit';
import { expect, test } from 'vitest';
import { RunHealing } from '../../cluster/healing.ts';
import type { JournalEntry } from '../../cluster/journal.ts';
import type { Schedule } from '../../experiment/schedule.ts';
import { at, type TimelineEntry, when } from '../../experiment/timeline.ts';
import { crash } from '../../faults/crash.ts';
import { crashLoop } from '../../faults/crash-loop.ts';
import { damageLog } from '../../faults/damage-log.ts';
import type { Fault } from '../../faults/fault.ts';
import { holdConnections } from '../../faults/hold-connections.ts';
import { pause } from '../../faults/pause.ts';
import { relapse } from '../../faults/relapse.ts';
import { restart } from '../../faults/restart.ts';
import { terminate } from '../../faults/terminate.ts';
import { wipe } from '../../faults/wipe.ts';
import { recordHistory } from '../../history/record.ts';
import { FailureInjector } from './injector.ts';

const anyNode = { role: 'any', count: 1 } as const;

type Registered = Extract<JournalEntry, { readonly entry: 'registered' }>;

interface World {
  readonly cluster: FakeCluster;
  readonly injector: FailureInjector;
  readonly healing: RunHealing;
  readonly registered: readonly Registered[];
  readonly cut: AbortController;
  states(): readonly string[];
  faultEvents(): readonly string[];
  run(...timeline: TimelineEntry[]): Promise<void>;
}

/** The world of a generated scenario, whose faults wait for each other. */
const generatedWorld = (flaws: Flaws = {}, size = 7): World => world(flaws, size, 1_000, true);

function world(flaws: Flaws = {}, size = 7, injectWithinMs = 1_000, waitsForNodes = false): World {
  const registered: Registered[] = [];
  const clock = virtualClock();
  const history = recordHistory();
  history.startClock(clock);
  const cluster = fakeCluster({ size, seed: 3, history }, clock, flaws);
  const healing = new RunHealing({
    clock,
    journal: {
      async write(entry) {
        if (entry.entry === 'registered') registered.push(entry);
      },
    },
    undo: (undo) => cluster.undo(undo),
  });
  const injector = new FailureInjector({
    cluster,
    healing,
    history,
    radius: { experiment: { name: 'nodes/test' } },
    random: cluster.random.stream('selection'),
    waitsForNodes,
    sinceStartMs: () => clock.nowNs() / 1e6,
    bounds: { armedWithinMs: 2_000, injectWithinMs, proveWithinMs: 1_000, roomWithinMs: 2_000 },
  });
  const cut = new AbortController();
  return {
    cluster,
    injector,
    healing,
    registered,
    cut,
    states: () => cluster.system.nodes.map(({ state }) => state),
    faultEvents: () =>
      history
        .frozen()
        .events.filter(isFaultEvent)
        .map(({ f, phase }) => `${f} ${phase}`),
    run: (...timeline) => injector.run(scheduled(timeline), cut.signal),
  };
}

const scheduled = (timeline: readonly TimelineEntry[]): Schedule => ({
  harmMs: 10_000,
  isOneByOne: false,
  isControlRun: false,
  opportunities: timeline.map((entry) => ({
    entry,
    atMs: 'atMs' in entry.starts ? entry.starts.atMs : entry.starts.afterMs,
    lastsMs: entry.lastsMs ?? null,
    leftOut: null,
  })),
});

test.each([
  [1, true],
  [2, false],
])('without processes to look at, %i silent nodes count against the blast radius', async (silent, isInjected) => {
  const { cluster, injector, run } = world();
  const observe = async () => cluster.nodes.map((node) => ({ node, answered: node.index < 7 - silent }));
  Object.assign(cluster, { processes: undefined, observe });

  await run(at(0, faulty({ inject: async () => null })));

  expect(injector.records()[0]!.effective !== null).toBe(isInjected);
});

/** A fault of a test's own. */
const faulty = (parts: Partial<Fault>): Fault => ({ ...crash({ nodes: { names: ['n2'] } }), name: 'faulty', ...parts });

test.each([
  ['crash', crash({ nodes: anyNode }), ['processes.kill', 'crash', 'processes.restart', 'crash']],
  ['terminate', terminate({ nodes: anyNode }), ['processes.terminate', 'terminate', 'processes.restart', 'terminate']],
  ['pause', pause({ nodes: anyNode }), ['processes.pause', 'pause', 'processes.resume', 'pause']],
  ['restart', restart({ nodes: anyNode }), ['processes.kill', 'processes.restart', 'restart', 'restart']],
  ['wipe', wipe({ nodes: anyNode }), ['processes.kill', 'disks.wipe', 'wipe', 'processes.restart', 'wipe']],
  [
    'relapse',
    relapse({ nodes: anyNode, event: 'chunk', nth: 1, times: 2 }),
    [
      ...['processes.kill', 'disks.wipe', 'trace.arm', 'processes.restart', 'processes.kill'],
      ...['trace.arm', 'processes.restart', 'processes.kill', 'relapse', 'processes.restart', 'relapse'],
    ],
  ],
  [
    'a torn log',
    damageLog({ nodes: anyNode, how: 'tear' }),
    ['processes.kill', 'disks.tear', 'damage-log', 'processes.restart', 'damage-log'],
  ],
  [
    'a flipped bit',
    damageLog({ nodes: anyNode, how: 'flip' }),
    ['processes.kill', 'disks.flip', 'damage-log', 'disks.wipe', 'processes.restart', 'damage-log'],
  ],
  [
    'damage to blocks',
    damageBlocks({ nodes: anyNode }),
    ['processes.kill', 'disks.damage-blocks', 'damage-blocks', 'processes.restart', 'damage-blocks'],
  ],
])('%s is done, proved and healed, and each fault event stands in the history', async (_, fault, faultEvents) => {
  const { run, injector, states, registered, faultEvents: recorded } = world();

  await run(at(100, fault, { lastsMs: 500 }));

  const usual = fault.name === 'pause' ? 'processes.resume' : 'processes.start';
  expect(registered.map(({ undo }) => undo.undo)).toEqual(
    faultEvents.includes('disks.flip') ? [usual, 'lift'] : [usual],
  );
  expect(new Set(registered.map(({ notAfterMs }) => notAfterMs))).toEqual(new Set([120_500]));

  expect(injector.records()).toMatchObject([{ proof: { proved: true }, healed: { proved: true } }]);
  expect(new Set(states())).toEqual(new Set(['running']));
  expect(recorded().map((faultEvent) => faultEvent.split(' ')[0])).toEqual(faultEvents);
  expect(recorded().at(-1)).toMatch(/healed$/);
});

test('one by one, each waits until the one before is healed, however late that is', async () => {
  const { cut, injector, faultEvents } = world();
  const timeline = [
    at(0, pause({ nodes: anyNode }), { lastsMs: 500 }),
    at(100, crash({ nodes: anyNode }), { lastsMs: 100 }),
  ];

  await injector.run({ ...scheduled(timeline), isOneByOne: true }, cut.signal);

  expect(faultEvents().filter((faultEvent) => /^(pause|crash) /.test(faultEvent))).toEqual([
    'pause proved',
    'pause healed',
    'crash proved',
    'crash healed',
  ]);
});

test.each([
  { silentMs: 1_500, fromMs: 1_500, toMs: 1_700 },
  { silentMs: Number.POSITIVE_INFINITY, fromMs: 2_100, toMs: 2_400 },
])('one by one, a fault after held connections waits for a server that is silent for $silentMs ms', async (one) => {
  const { cluster, cut, injector } = world();
  const observe = cluster.observe.bind(cluster);
  cluster.observe = async (withinMs) =>
    (await observe(withinMs)).map((seen) => ({ ...seen, answered: cluster.clock.nowNs() / 1e6 >= one.silentMs }));
  const nodes = { names: ['n1'] };
  const held: Fault = { ...holdConnections({ nodes }), prove: async () => ({ proved: true, evidence: {} }) };
  const timeline = [at(0, held, { lastsMs: 100 }), at(100, pause({ nodes }), { lastsMs: 100 })];

  await injector.run({ ...scheduled(timeline), isOneByOne: true }, cut.signal);

  const [first, second] = injector.records();
  expect(first!.healedAtMs).toBeLessThan(500);
  expect(second!.injectedAtMs).toBeGreaterThanOrEqual(one.fromMs);
  expect(second!.injectedAtMs).toBeLessThan(one.toMs);
});

test('harms nobody once nobody would undo it', async () => {
  const { run, injector, cluster, faultEvents } = world();
  Object.assign(cluster, { uncared: () => 'the watchdog has ended' });

  await run(at(100, crash({ nodes: anyNode })));

  expect(injector.records()).toMatchObject([{ reason: expect.stringContaining('the watchdog has ended') }]);
  expect(faultEvents()).toEqual([]);
});

test('a crash that had no effect is not proved', async () => {
  const { run, injector } = world({ killDoesNothing: true });

  await run(at(0, crash({ nodes: anyNode })));

  const reason = expect.stringContaining('is running, not gone');
  expect(injector.records()).toMatchObject([{ proof: { proved: false, reason } }]);
});

test('a relapse whose event does not come is not proved, and leaves the node running with nothing armed', async () => {
  const { run, injector, states, faultEvents } = world({ neverReachesEvents: true }, 7, 20_000);

  await run(at(0, relapse({ nodes: anyNode, event: 'chunk', nth: 1, times: 2 })));

  const reason = expect.stringContaining('until "chunk"');
  expect(injector.records()).toMatchObject([{ proof: { proved: false, reason } }]);
  expect(new Set(states())).toEqual(new Set(['running']));
  expect(faultEvents().at(-1)).toMatch(/^(relapse healed|processes.restart invoked)$/);
});

test.each([
  ['again and again', {}, true],
  ['once, where the event never comes', { neverReachesEvents: true }, false],
])('a crash loop kills %s, and says how often at the event', async (_, flaws, isReached) => {
  const { run, injector, states, faultEvents } = world(flaws, 7, 20_000);

  await run(at(0, crashLoop({ nodes: anyNode, event: 'chunk', nth: 1, forMs: 2_000 }), { lastsMs: 10 }));

  const kills = faultEvents().filter((faultEvent) => faultEvent === 'processes.kill invoked').length;
  const deathsAtEvent = [isReached ? expect.toBeOneOf([kills - 1, kills]) : 0];
  expect(kills > 3).toBe(isReached);
  expect(injector.records()).toMatchObject([{ proof: { evidence: { deathsAtEvent } }, healed: { proved: true } }]);
  expect(new Set(states())).toEqual(new Set(['running']));
});

test('a node is not harmed anew before it is seen healed', async () => {
  const { run, injector } = world({}, 4, 20_000);
  const paused = pause({ nodes: anyNode });
  const slowlySeen: Fault = {
    ...paused,
    inject: (...given) => paused.inject(...given).then(() => 'paused'),
    async proveHealed(cluster, [victim]) {
      await cluster.clock.sleep(500);
      const state = await cluster.processes!.state(victim!);
      return state === 'running' ? { proved: true, evidence: { state } } : { proved: false, reason: state };
    },
  };

  await run(
    at(0, slowlySeen, { lastsMs: 100, label: 'first' }),
    at(100, pause({ nodes: { sameAs: 'first' } }), { lastsMs: 2_000 }),
  );

  expect(injector.records()).toMatchObject(Array(2).fill({ proof: { proved: true }, healed: { proved: true } }));
});

test('a flipped bit that the disk does not show is not proved', async () => {
  const { run, injector, cluster } = world();
  Object.assign(cluster.disks, { flip: async () => undefined });

  await run(at(0, damageLog({ nodes: anyNode, how: 'flip' })));

  const reason = expect.stringContaining('reads as before');
  expect(injector.records()).toMatchObject([{ proof: { proved: false, reason } }]);
});

test('a node runs on until its log has a record to tear', async () => {
  const { run, injector, cluster, states } = world();
  const seen: string[] = [];
  const hasRecordsFor = async () => seen.push(...new Set(states())) === 3;
  Object.assign(cluster.disks, { hasRecordsFor });

  await run(at(0, damageLog({ nodes: anyNode, how: 'tear' })));

  expect(seen).toEqual(['running', 'running', 'running']);
  expect(injector.records()).toMatchObject([{ proof: { proved: true } }]);
});

test('a log that stays empty leaves its fault unproved, with that cause', async () => {
  const { run, injector, cluster } = world({}, 7, 15_000);
  const tear = () => Promise.reject(new Error('its log holds no record'));
  Object.assign(cluster.disks, { hasRecordsFor: async () => false, tear });

  await run(at(0, damageLog({ nodes: anyNode, how: 'tear' })));

  expect(injector.records()).toMatchObject([
    { proof: { proved: false, reason: 'it failed: its log holds no record' } },
  ]);
});

test.each([
  [{}, 'refused: '],
  [{ acceptsDamage: true }, 'started'],
])('a flipped bit is proved by the disk, and what the node does about it is written down: %j', async (flaws, does) => {
  const { run, injector } = world(flaws);

  await run(at(0, damageLog({ nodes: anyNode, how: 'flip' }), { lastsMs: 500 }));

  const [record] = injector.records();
  expect(record).toMatchObject({ proof: { proved: true }, healed: { proved: true } });
  expect(JSON.stringify(record)).toContain(`:"${does}`);
});

test('kills a node that has stopped itself at the very event', async () => {
  const { run, injector, faultEvents } = world();

  await run(when('proposal-half-sent', crash({ nodes: 'leader' }), { afterMs: 10 }));

  expect(injector.records()).toMatchObject([{ nodes: ['n1'], proof: { proved: true } }]);
  expect(faultEvents().slice(0, 2)).toEqual(['trace.arm invoked', 'processes.kill invoked']);
});

test('takes an armed stop back when the event does not come, and says so', async () => {
  const { run, injector, states, cluster } = world({ neverReachesEvents: true });

  await run(when('proposal-half-sent', crash({ nodes: 'leader' }), { afterMs: 10 }));

  expect(injector.records()).toMatchObject([
    { effective: null, reason: 'n1 until "proposal-half-sent" did not end within 2000 ms' },
  ]);
  const one = ['lift', 'processes.resume'];
  expect(cluster.undone.map(({ undo }) => undo)).toEqual([...one, ...one, ...one]);
  expect(new Set(states())).toEqual(new Set(['running']));
});

test('comes without the event when that is late, where it may', async () => {
  const { run, injector } = world({ neverReachesEvents: true });
  const entry = when('proposal-half-sent', crash({ nodes: anyNode }), { afterMs: 10 });

  await run({ ...entry, starts: { ...entry.starts, orWithinMs: 300 } as typeof entry.starts });

  expect(injector.records()).toMatchObject([{ proof: { proved: true } }]);
  expect(injector.records()[0]?.injectedAtMs).toBeGreaterThanOrEqual(300);
});

test('chooses others when those that are armed do not get to the event', async () => {
  const [first, second] = await Promise.all(
    [false, 'n2'].map(async (neverReachesEvents) => {
      const { run, injector } = world({ neverReachesEvents });
      await run(when('finalized', crash({ nodes: anyNode }), { afterMs: 10 }));
      return injector.records()[0]!;
    }),
  );

  expect(first).toMatchObject({ nodes: ['n2'], proof: { proved: true } });
  expect(second).toMatchObject({ proof: { proved: true } });
  expect(second?.nodes).not.toEqual(['n2']);
});

test('in a generated scenario, waits for the node that it is to hit again, until that is back', async () => {
  const { run, injector } = generatedWorld();
  await run(
    at(0, crash({ nodes: anyNode }), { label: 'first', lastsMs: 300 }),
    at(50, crash({ nodes: { sameAs: 'first' } }), { lastsMs: 50 }),
  );

  const [first, second] = injector.records();
  expect(second).toMatchObject({ nodes: first?.nodes, proof: { proved: true }, healed: { proved: true } });
  expect(second?.injectedAtMs).toBeGreaterThanOrEqual(first?.healedAtMs ?? Number.POSITIVE_INFINITY);
});

test('waits until a node that it is to hit has not only begun to start, but is back', async () => {
  const { run, injector } = world({ readyAfterMs: 400 });
  await run(
    at(0, crash({ nodes: { names: ['n1'] } }), { lastsMs: 100 }),
    at(600, terminate({ nodes: { names: ['n1'] } }), { lastsMs: 50 }),
  );

  const [first, second] = injector.records();
  expect(second).toMatchObject({ proof: { proved: true }, healed: { proved: true } });
  expect(second?.injectedAtMs).toBeGreaterThanOrEqual(first?.healedAtMs ?? Number.POSITIVE_INFINITY);
});

test('does not come to the node of another fault when a third one has that by then', async () => {
  const { run, injector } = generatedWorld({}, 4);
  await run(
    at(0, pause({ nodes: { names: ['n1'] } }), { label: 'first', lastsMs: 100 }),
    at(200, pause({ nodes: { names: ['n1'] } }), { lastsMs: 300 }),
    at(300, restart({ nodes: { sameAs: 'first' } }), { lastsMs: 50 }),
  );

  const [, third, late] = injector.records();
  expect(late?.injectedAtMs).toBeGreaterThanOrEqual(third?.healedAtMs ?? Number.POSITIVE_INFINITY);
});

test('kills no node that runs again under another fault, whose healing would start it', async () => {
  const { run, injector } = generatedWorld({ acceptsDamage: true }, 4);
  await run(
    at(0, damageLog({ nodes: anyNode, how: 'flip' }), { label: 'first', lastsMs: 800 }),
    at(300, wipe({ nodes: { sameAs: 'first' } }), { lastsMs: 1_000 }),
  );

  const [first, second] = injector.records();
  expect(second?.injectedAtMs).toBeGreaterThanOrEqual(first?.healedAtMs ?? Number.POSITIVE_INFINITY);
});

test('gives up a fault that is due on a node which another one is meant to keep down', async () => {
  const { run, injector } = world();
  const nodes = { names: ['n1'] };
  await run(at(0, crash({ nodes }), { lastsMs: 1_000 }), at(500, pause({ nodes }), { lastsMs: 50 }));

  expect(injector.records()[1]).toMatchObject({
    injectedAtMs: null,
    proof: { proved: false, reason: expect.stringContaining('it missed its time') },
  });
});

test('wipes the disk of a node that is down at its time, and leaves the restart to the crash', async () => {
  const { run, injector } = world();
  const nodes = { names: ['n1'] };
  await run(at(0, crash({ nodes }), { lastsMs: 1_000 }), at(500, wipe({ nodes }), { lastsMs: 50 }));

  const [crashed, wiped] = injector.records();
  expect(wiped).toMatchObject({ injectedAtMs: 500, proof: { proved: true }, healed: { proved: true } });
  expect(wiped!.removalAtMs).toBeGreaterThanOrEqual(crashed!.healedAtMs!);
});

test('does not hold up later faults for a node that is down to the end', async () => {
  const { run, injector } = world();
  await run(
    at(0, crash({ nodes: { names: ['n1'] } })),
    at(600, restart({ nodes: { names: ['n1'] } }), { lastsMs: 50 }),
    at(700, restart({ nodes: { names: ['n2'] } }), { lastsMs: 50 }),
  );

  expect(injector.records().slice(1)).toMatchObject([
    { reason: 'it missed its time, at which n1 is down by "crash"; give it another time or node' },
    { injectedAtMs: 700, proof: { proved: true } },
  ]);
});

test('harms nobody who is armed for another fault before that harm is proved', async () => {
  const { run, injector, faultEvents } = world();
  await run(
    when('proposed', pause({ nodes: 'leader' }), { afterMs: 0, lastsMs: 50 }),
    at(10, crash({ nodes: { names: ['n1'] } })),
  );

  expect(injector.records()).toMatchObject([{ proof: { proved: true } }, { proof: { proved: true } }]);
  expect(faultEvents().slice(0, 3)).toEqual(['trace.arm invoked', 'processes.pause invoked', 'pause proved']);
});

test('refuses to harm more nodes at once than are tolerated, those of all faults together', async () => {
  const { run, injector, states } = world();
  const two = crash({ nodes: { role: 'any', count: 2 } });

  await run(at(0, two), at(0, crash({ nodes: 'leader' })));

  expect(states().filter((state) => state === 'gone').length).toBeLessThanOrEqual(2);
  expect(injector.records().filter(({ effective }) => effective === null)).toHaveLength(1);
});

test('waits for room while an earlier fault is healed', async () => {
  const { run, injector } = world({}, 4);

  await run(at(0, crash({ nodes: anyNode }), { lastsMs: 500 }), at(300, pause({ nodes: anyNode }), { lastsMs: 100 }));

  const [first, second] = injector.records();
  expect(second?.injectedAtMs).toBeGreaterThanOrEqual(first?.healedAtMs ?? Number.POSITIVE_INFINITY);
});

test('harms nobody when the state of the nodes cannot be seen', async () => {
  const { run, injector, faultEvents } = world({ stateThrows: true });

  await run(at(0, crash({ nodes: { names: ['n1'] } })));

  expect(injector.records()).toMatchObject([{ effective: null, reason: expect.stringContaining('at once') }]);
  expect(faultEvents()).toEqual([]);
});

test('hits the nodes of an earlier entry again by its label', async () => {
  const { run, injector } = world();

  await run(
    at(0, crash({ nodes: anyNode }), { label: 'first', lastsMs: 100 }),
    at(2_000, pause({ nodes: { sameAs: 'first' } }), { lastsMs: 100 }),
  );

  const [first, second] = injector.records();
  expect(second?.nodes).toEqual(first?.nodes);
  expect(second?.proof.proved).toBe(true);
});

test('heals whole what a fault did before it threw', async () => {
  const { run, injector, states } = world();
  const throwing = faulty({
    async inject(cluster, [node], healing) {
      await healing.register({ undo: 'processes.start', node: 'n2' });
      await cluster.processes!.kill(node!);
      throw new Error('half-way');
    },
  });

  await run(at(0, throwing));

  expect(states()).not.toContain('gone');
  expect(injector.records()).toMatchObject([
    { proof: { proved: false, reason: 'it failed: half-way' }, healed: { proved: true } },
  ]);
});

test('heals what a fault that hangs does late', async () => {
  const { run, states, cluster } = world();
  const hanging = faulty({
    async inject({ clock, processes }, [node], healing) {
      await healing.register({ undo: 'processes.start', node: 'n2' });
      await clock.sleep(5_000);
      await processes!.kill(node!);
      return null;
    },
  });

  await run(at(0, hanging));
  expect(states()).not.toContain('gone');
  await cluster.clock.sleep(6_000);

  expect(states()).not.toContain('gone');
});

test('does not believe a proof that hangs or throws', async () => {
  const { run, injector } = world();

  await run(
    at(0, faulty({ prove: () => new Promise(() => undefined) }), { lastsMs: 100 }),
    at(3_000, faulty({ prove: () => Promise.reject(new Error('blind')) }), { lastsMs: 100 }),
  );

  expect(injector.records().map(({ proof }) => proof)).toMatchObject([
    { proved: false, reason: expect.stringContaining('did not end') },
    { proved: false, reason: 'blind' },
  ]);
});

test('undoes harm that was under way while the run was healed for good', async () => {
  const { run, states, injector, cut, cluster } = world();
  const slow = faulty({
    async inject({ clock, processes }, [node], healing) {
      await healing.register({ undo: 'processes.start', node: 'n2' });
      await clock.sleep(500);
      await processes!.kill(node!);
      return null;
    },
  });

  const running = run(at(0, slow));
  await cluster.clock.sleep(200);
  cut.abort(new Error('enough'));
  await injector.healAll();
  await running;

  expect(states()).not.toContain('gone');
});

test('says when something could not be healed', async () => {
  const { run, injector, healing } = world({ undoFails: 'processes.start' });

  await run(at(0, crash({ nodes: anyNode }), { lastsMs: 100 }));

  expect(injector.records()).toMatchObject([
    { healed: { proved: false, reason: expect.stringContaining('cannot be undone') } },
  ]);
  expect(healing.residue()).toHaveLength(1);
});

test('a fault that is admitted while the one before is being healed finds its room', async () => {
  const { run, injector } = world({}, 4);
  const follower = { role: 'follower', count: 1 } as const;

  // Who leads is asked for a second, since one node is silent: the pause is over before the second one is counted.
  await run(
    at(0, pause({ nodes: { names: ['n3'] } }), { lastsMs: 600 }),
    at(500, pause({ nodes: follower }), { lastsMs: 100 }),
  );

  expect(injector.records()).toMatchObject([{ proof: { proved: true } }, { proof: { proved: true } }]);
});
