import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  type Cluster,
  type ClusterNode,
  diskFull,
  diskSlowed,
  type Environment,
  harms,
  type LastingHarm,
  type Observation,
  offersOf,
  type ProcessState,
  slowed,
  stopArmed,
  type Target,
} from '@qflow/core';
import { afterEach, beforeEach, describe, expect, type TestContext, test } from 'vitest';
import { fakeTarget } from './fake-target.ts';
import { liveHistory } from './live-history.ts';

/**
 * What every environment owes whoever harms its clusters. The target has to answer `say` by an event `said` with the
 * operation's value, and to open its log with at least three records.
 * @param isSupervised the platform owns the nodes, as Kubernetes does: it restarts them, and they outlive the cluster
 */
export function environmentCompliance(
  name: string,
  environment: () => Environment,
  target: () => Target = fakeTarget,
  { isSupervised = false } = {},
): void {
  describe(`${name} as an environment`, () => {
    let directory: string;
    let history: ReturnType<typeof liveHistory>;
    let cluster: Cluster;

    beforeEach(async () => {
      directory = mkdtempSync(join(tmpdir(), 'environment-'));
      history = liveHistory();
      const request = { target: target(), size: 4, seed: 1, runId: 'compliance', directory, history };
      cluster = await environment().deploy(request);
    });

    afterEach(async () => {
      // Absent when the deployment failed, which the test has told already.
      await cluster?.stop();
      rmSync(directory, { recursive: true, force: true });
    });

    function needs(context: TestContext, ...capabilities: Environment['offers']): void {
      const missing = capabilities.filter((capability) => !environment().offers.includes(capability));
      if (missing.length > 0) context.skip(`${name} does not offer ${missing.join(', ')}`);
    }
    const crashes = ['processes.kill', 'processes.restart'] as const;

    const faultEvents = () => history.events.filter((event) => event.process === 'nemesis');
    const events = (event: string, node: ClusterNode) =>
      history.events.filter((entry) => entry.event === event && entry.node === node.name);
    const say = (node: ClusterNode, value: string, withinMs = 2_000) =>
      cluster.client(node).apply({ f: 'say', value }, withinMs);

    /** Waits for a condition on the cluster's own clock, for at most a minute of it. */
    async function until(holds: () => boolean | Promise<boolean>): Promise<void> {
      for (let waitedMs = 0; !(await holds()); waitedMs += 10) {
        expect(waitedMs, 'a minute has passed').toBeLessThan(60_000);
        await cluster.clock.sleep(10);
      }
    }
    const untilSeen = (holds: (observations: readonly Observation[]) => boolean) =>
      until(async () => holds(await cluster.observe(200)));
    const untilState = (node: ClusterNode, state: ProcessState) =>
      until(async () => (await cluster.processes!.state(node)) === state);
    const whole = (observations: readonly Observation[]) =>
      observations.every(({ answered, connected }) => answered && connected?.length === 3);

    test('deploys a cluster whose nodes all answer and are connected, and fits this machine', async () => {
      expect(await environment().unfit(target())).toBeNull();
      expect(cluster.nodes.map(({ name, index }) => [name, index])).toEqual([
        ...[
          ['n1', 0],
          ['n2', 1],
        ],
        ...[
          ['n3', 2],
          ['n4', 3],
        ],
      ]);
      expect(cluster.tolerance).toBe(1);
      expect(whole(await cluster.observe(2_000))).toBe(true);
      expect(await cluster.residue()).toEqual([]);
    });

    test('does to a node whatever it offers that lasts, tells of it, and lifts it once, in that life alone', async (context) => {
      needs(context, ...crashes);
      const [node, other] = cluster.nodes as [ClusterNode, ClusterNode];
      const controlled = cluster.harms!;
      const offers = offersOf(environment(), target());
      const offered = [...harms, ...(target().extension?.capabilities ?? [])].filter(
        (harm): harm is LastingHarm => 'level' in harm && offers.includes(harm.name),
      );
      if (offered.length === 0) context.skip(`${name} offers no lasting fault`);
      for (const harm of offered) {
        const undo = controlled.undoOf(harm, node);
        await controlled.apply(harm, node, harm.example);
        expect(await controlled.on(harm), harm.name).toEqual([node.name]);
        expect((await cluster.residue()).map(({ kind }) => kind)).toContain(harm.name);
        await cluster.undo(undo);
        await cluster.undo(undo);
        expect(await controlled.on(harm), harm.name).toEqual([]);

        await controlled.apply(harm, node, harm.example);
        await cluster.processes!.kill(node);
        expect(await controlled.on(harm), harm.name).toEqual([]);
        if (harm.startsWithLife !== true) {
          await expect(controlled.apply(harm, node, harm.example)).rejects.toThrow('n1 does not run');
        }
        await cluster.processes!.start(node);
        expect(await cluster.residue()).toEqual([]);
        await controlled.apply(harm, node, harm.example);
        // Of the life before.
        await cluster.undo(undo);
        expect(await controlled.on(harm), harm.name).toEqual([node.name]);
        await cluster.undo(controlled.undoOf(harm, node));
        expect(await controlled.on(harm)).not.toContain(other.name);
      }
      await untilSeen(whole);
      expect(await cluster.residue()).toEqual([]);
      const names = faultEvents().map(({ f }) => f);
      expect(names).toEqual(expect.arrayContaining(offered.flatMap(({ name, ends }) => [name, ends])));
    }, 60_000);

    test('kills a node, which its peers and clients notice, and starts it again over its disk', async (context) => {
      needs(context, ...crashes);
      const [, victim] = cluster.nodes as [ClusterNode, ClusterNode];
      const before = cluster.processes!.identityOf(victim);
      await cluster.processes!.kill(victim);

      expect(await cluster.processes!.state(victim)).toBe('gone');
      expect((await cluster.observe(500))[1]).toMatchObject({ answered: false });
      expect((await say(victim, 'to the dead', 100)).type).not.toBe('ok');
      await untilSeen((seen) => seen.every(({ answered, connected }) => !answered || connected?.length === 2));

      await cluster.processes!.start(victim);
      expect(await cluster.processes!.state(victim)).toBe('running');
      expect(cluster.processes!.identityOf(victim)).not.toEqual(before);
      await untilSeen(whole);
      const heights = (await cluster.observe(2_000)).map(({ height }) => height);
      expect(heights).toEqual([3, 6, 3, 3]);
      expect(faultEvents()).toMatchObject([
        { f: 'processes.kill', value: { node: 'n2' }, phase: 'invoked' },
        { f: 'processes.restart', value: { node: 'n2' }, phase: 'invoked' },
      ]);
    });

    test('stops a node in an orderly way', async (context) => {
      needs(context, 'processes.terminate');
      const { exitCode } = await cluster.processes!.terminate(cluster.nodes[2]!);

      expect(exitCode).toBe(0);
      expect(await cluster.processes!.state(cluster.nodes[2]!)).toBe('gone');
    });

    test('refuses to harm a node that is down, and to start one that runs', async (context) => {
      needs(context, ...crashes, 'processes.pause');
      const [first, second] = cluster.nodes as [ClusterNode, ClusterNode];
      await cluster.processes!.kill(first);

      await expect(cluster.processes!.kill(first)).rejects.toThrow('n1 does not run');
      await expect(cluster.processes!.pause(first)).rejects.toThrow('n1 does not run');
      // A supervisor may have restarted the node already, so `start` only waits for it there.
      if (isSupervised) await cluster.processes!.start(second);
      else await expect(cluster.processes!.start(second)).rejects.toThrow('n2 is running');
      expect(faultEvents()).toHaveLength(1);
    });

    test('pauses a node without ending it, tells so as residue, and resumes it', async (context) => {
      needs(context, 'processes.pause');
      const [node] = cluster.nodes as [ClusterNode];
      const process = cluster.processes!.identityOf(node);
      await cluster.processes!.pause(node);

      expect(await cluster.processes!.state(node)).toBe('paused');
      expect((await cluster.observe(200))[0]).toMatchObject({ answered: false });
      expect((await say(node, 'to the sleeping', 200)).type).toBe('info');
      expect(await cluster.residue()).toMatchObject([{ kind: 'processes.pause' }]);

      await cluster.processes!.resume(node);
      await untilSeen(whole);
      expect(cluster.processes!.identityOf(node)).toEqual(process);
      expect(await cluster.residue()).toEqual([]);
    });

    test('undoes a pause once, and never touches the next process of that node', async (context) => {
      needs(context, ...crashes, 'processes.pause');
      const [node] = cluster.nodes as [ClusterNode];
      const process = cluster.processes!.identityOf(node);
      await cluster.processes!.pause(node);
      await cluster.undo({ undo: 'processes.resume', process });
      await cluster.undo({ undo: 'processes.resume', process });
      expect(await cluster.processes!.state(node)).toBe('running');

      await cluster.processes!.kill(node);
      await cluster.undo({ undo: 'processes.start', node: node.name });
      await cluster.undo({ undo: 'processes.start', node: node.name });
      await cluster.processes!.pause(node);
      await cluster.undo({ undo: 'processes.resume', process });
      await cluster.undo({ undo: 'processes.end', process });
      expect(await cluster.processes!.state(node)).toBe('paused');
    });

    test('slows a node, which stands still and runs in turns, until that is undone', async (context) => {
      needs(context, 'processes.slow');
      const [node] = cluster.nodes as [ClusterNode];
      const undo = cluster.harms!.undoOf(slowed, node);
      await cluster.harms!.apply(slowed, node, { stoppedMs: 60, runningMs: 60 });
      await untilState(node, 'paused');
      await untilState(node, 'running');
      await untilState(node, 'paused');

      await cluster.undo(undo);
      for (let sample = 0; sample < 20; sample++) {
        await cluster.clock.sleep(11);
        expect(await cluster.processes!.state(node)).toBe('running');
      }
      await untilSeen(whole);
    });

    test('a torn log is cut by its node, and nothing that was synced is lost', async (context) => {
      needs(context, ...crashes, 'disks.tear');
      const [node] = cluster.nodes as [ClusterNode];
      await cluster.processes!.kill(node);
      const before = await cluster.disks!.usedBytes(node);
      await cluster.disks!.tear(node);
      expect(await cluster.disks!.usedBytes(node)).not.toBe(before);

      await cluster.processes!.start(node);
      await untilSeen(whole);
      expect((await cluster.observe(2_000))[0]).toMatchObject({ height: 6 });
    });

    test('a flipped bit makes the node refuse to start; with an empty disk it starts anew', async (context) => {
      needs(context, ...crashes, 'disks.flip', 'disks.wipe');
      const [node] = cluster.nodes as [ClusterNode];
      await cluster.processes!.kill(node);
      await cluster.disks!.flip(node);
      await expect(cluster.processes!.start(node)).rejects.toThrow(/damaged/);
      expect(await cluster.processes!.state(node)).toBe('gone');

      await cluster.undo({ undo: 'lift', harm: 'disks.flip', on: node.name });
      expect(await cluster.disks!.usedBytes(node)).toBe(0);
      await cluster.undo({ undo: 'processes.start', node: node.name });
      await untilSeen(whole);
      expect((await cluster.observe(2_000))[0]).toMatchObject({ height: 3 });
    });

    test('leaves the disk of a running node alone', async (context) => {
      needs(context, 'disks.tear', 'disks.flip', 'disks.wipe');
      for (const damage of ['wipe', 'tear', 'flip'] as const) {
        await expect(cluster.disks![damage](cluster.nodes[0]!)).rejects.toThrow('The disk of n1 is left as it is');
      }
      expect(faultEvents()).toEqual([]);
    });

    test('slows the syncs of a node, until that is undone', async (context) => {
      needs(context, 'disks.slow');
      const [node] = cluster.nodes as [ClusterNode];
      const nextTookMs = async (): Promise<readonly number[]> => {
        const sinceNs = cluster.clock.nowNs();
        expect((await say(node, 'something')).type).toBe('ok');
        const later = (await cluster.disks!.syncs(node)).filter(({ beganNs }) => beganNs >= sinceNs);
        return later.map(({ beganNs, endedNs }) => (endedNs - beganNs) / 1e6);
      };
      const undo = cluster.harms!.undoOf(diskSlowed, node);
      await cluster.harms!.apply(diskSlowed, node, { syncMs: 300 });
      const slow = await nextTookMs();
      expect(slow).toHaveLength(1);
      expect(slow[0]).toBeGreaterThanOrEqual(298);

      await cluster.undo(undo);
      const quick = await nextTookMs();
      expect(quick).toHaveLength(1);
      expect(quick[0]).toBeLessThan(298);
      expect(faultEvents()[0]).toMatchObject({ f: 'disks.slow', value: { node: 'n1', syncMs: 300 }, phase: 'invoked' });
    });

    test('a node whose disk is full promises nothing, until it has space again', async (context) => {
      needs(context, 'disks.fill');
      const [node, other] = cluster.nodes as [ClusterNode, ClusterNode];
      const undo = cluster.harms!.undoOf(diskFull, node);
      await cluster.harms!.apply(diskFull, node, {});
      expect((await say(node, 'to be forgotten', 200)).type).toBe('info');
      expect((await say(other, 'something')).type).toBe('ok');

      await cluster.undo(undo);
      expect((await say(node, 'something')).type).toBe('ok');
    });

    test('an armed node stops itself at the nth event and goes on from there', async (context) => {
      needs(context, 'trace.arm');
      const [, node] = cluster.nodes as [ClusterNode, ClusterNode];
      const undo = cluster.harms!.undoOf(stopArmed, node);
      await cluster.harms!.apply(stopArmed, node, { event: 'said', nth: 2 });

      expect((await say(node, 'first')).type).toBe('ok');
      expect(await cluster.processes!.state(node)).toBe('running');
      expect((await say(node, 'second', 300)).type).toBe('info');
      await untilState(node, 'paused');

      // Lifted while it stands still, so that going on does not lead into the same stop.
      await cluster.undo(undo);
      await cluster.undo({ undo: 'processes.resume', process: cluster.processes!.identityOf(node) });
      await untilSeen(whole);
      for (const value of ['third', 'fourth']) expect((await say(node, value)).type).toBe('ok');
      expect(await cluster.residue()).toEqual([]);
    });

    test('a node that is gone can be armed for its next life, from its first moment on', async (context) => {
      needs(context, ...crashes, 'trace.arm');
      const [, node] = cluster.nodes as [ClusterNode, ClusterNode];
      await cluster.processes!.kill(node);
      await cluster.harms!.apply(stopArmed, node, { event: 'started', nth: 1 });
      const started = cluster.processes!.start(node).catch(() => undefined);
      await untilState(node, 'paused');
      await cluster.processes!.kill(node);
      await started;
      await cluster.processes!.start(node);
      await untilSeen(whole);
    });

    test('everything that nodes say is in the history, in their order and on its clock, across restarts', async (context) => {
      needs(context, ...crashes);
      const [, node] = cluster.nodes as [ClusterNode, ClusterNode];
      await say(node, 'one');
      await cluster.processes!.kill(node);
      await cluster.processes!.start(node);
      await say(node, 'two');
      if (target().reports?.length === 0) {
        // Nodes without events, such as containers, speak through their logs.
        await until(async () => (await cluster.logs!(node)).some(({ text }) => text.includes('"two"')));
        const said = (await cluster.logs!(node)).filter(({ text }) => /"(one|two)"/.test(text));
        expect(said.map(({ timeNs }) => timeNs > faultEvents()[0]!.time)).toEqual([false, true]);
        return;
      }
      await cluster.stop();

      expect(events('started', node)).toHaveLength(2);
      expect(events('said', node)).toMatchObject([
        { value: 'one', honest: true },
        { value: 'two', honest: true },
      ]);
      const times = ['started', 'said'].flatMap((event) => events(event, node).map(({ time }) => time));
      const [started, restarted, one, two] = times as [number, number, number, number];
      expect([started, one, restarted, two]).toEqual([...times].sort((a, b) => a - b));
      const [kill] = faultEvents().map(({ time }) => time) as [number];
      expect(one < kill && kill <= restarted).toBe(true);
    });

    test('after stopping nothing is left, a paused node neither, and stopping again changes nothing', async () => {
      if (environment().offers.includes('processes.pause')) await cluster.processes!.pause(cluster.nodes[3]!);
      await cluster.stop();
      await cluster.stop();

      expect(await cluster.residue()).toEqual([]);
      if (cluster.processes === undefined) return;
      const states = await Promise.all(cluster.nodes.map((node) => cluster.processes!.state(node)));
      expect(states).toEqual(Array(4).fill(isSupervised ? 'running' : 'gone'));
    });

    test('tells of its host', async () => {
      expect(await cluster.host()).toMatchObject({
        cores: expect.any(Number),
        kernel: expect.any(String),
        load: expect.any(Number),
        starvedMs: expect.any(Number),
      });
    });
  });
}
