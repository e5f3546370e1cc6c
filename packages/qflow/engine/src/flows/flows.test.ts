import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { Json } from '@qflow/ports';
import { createSandbox, meterEngine, prepareEngine } from '@qflow/sandbox';
import { CID } from 'multiformats/cid';
import { describe, expect, test } from 'vitest';
import { type Identified, readCid } from '../blocks/cid.ts';
import { decode } from '../codec/codec.ts';
import type { Answer } from '../ledger/answer.ts';
import { requestBounds } from '../ledger/fields.ts';
import { soundRules } from '../rules.ts';
import { executionCodec } from './execution-codec.ts';
import { FlowCluster, flowText } from './testing/flow-cluster.ts';

const quickJs = createRequire(import.meta.url).resolve('@jitl/quickjs-wasmfile-release-sync/wasm');
const sandbox = createSandbox(prepareEngine(meterEngine(readFileSync(quickJs))));

/** A module that answers with its input as the output. */
const echo = Buffer.from(
  '0061736d01000000010c0260017f017f60027f7f017e03030200010503010001071803066d656d6f7279020005616c6c6f6300000372756e00010a2d0205004180080b250041f6074100410afc0a0000200020016a41fd003a000042f6074220862001410b6aad840b0b10010041000b0a7b226f7574707574223a',
  'hex',
).toString('base64');

const task = (id: string, source: string, more = ''): string =>
  `{ id: ${id}, type: task, source: ${JSON.stringify(source)}${more === '' ? '' : `, ${more}`} }`;
const appending = (key: string, value: string): string =>
  `return { output: ${JSON.stringify(value)}, effects: [{ kind: 'append', key: '${key}', value: '${value}' }] };`;

describe('a cluster that runs flows', () => {
  test('leads five steps to their end in two blocks, and carries out each effect once', () => {
    const cluster = new FlowCluster({ sandbox });
    const ids = ['a', 'b', 'c', 'd', 'e'];
    const execution = cluster.start(
      flowText(...ids.map((id, index) => task(id, appending('log', id), `onSuccess: ${ids[index + 1] ?? 'end'}`))),
    );
    const heightBefore = cluster.nodes[0]?.status().finalized.height ?? 0;
    expect(cluster.finish(execution)).toMatchObject({ status: 'completed', leg: 1, stepsTaken: 5, output: 'e' });
    expect((cluster.nodes[0]?.status().finalized.height ?? 0) - heightBefore).toBe(1);
    expect(cluster.register('log')).toBe('abcde');
    expect(cluster.said('applied').filter(({ node }) => node === 0).length).toBe(5);
    // As few as the certificate needs run the steps, and one hands the leg in.
    expect(new Set(cluster.said('step-started').map(({ node }) => node)).size).toBe(2);
    expect(cluster.said('step-reassigned')).toEqual([]);
  });

  test('runs a task of JavaScript on what was given and what came before', () => {
    const cluster = new FlowCluster({ sandbox });
    const execution = cluster.start(
      flowText(
        task('double', 'return { output: input.input.amount * 2 };', 'onSuccess: add'),
        task('add', 'return { output: input.outputs.double + input.attempt };'),
      ),
      { amount: 21 },
    );
    expect(cluster.finish(execution).output).toBe(43);
  });

  test('runs a WebAssembly module', () => {
    const cluster = new FlowCluster({ sandbox });
    const execution = cluster.start(flowText(`{ id: echo, type: module-call, module: ${echo} }`), 'hello');
    expect(cluster.finish(execution).output).toEqual({ input: 'hello', outputs: {}, failure: null, attempt: 1 });
  });

  test('goes the way that a condition says', () => {
    const cluster = new FlowCluster({ sandbox });
    const text = flowText(
      '{ id: large, type: condition, condition: { compare: { path: input.amount, is: at-least, value: 10 } }, onSuccess: review, onFailure: pay }',
      task('review', appending('log', 'r')),
      task('pay', appending('log', 'p')),
    );
    const first = cluster.start(text, { amount: 10 });
    cluster.finish(first);
    const second = cluster.startAgain('flow', { amount: 9 });
    cluster.finish(second);
    expect(cluster.register('log')).toBe('rp');
  });

  test('runs branches side by side and joins them', () => {
    const cluster = new FlowCluster({ sandbox });
    const execution = cluster.start(
      flowText(
        '{ id: both, type: parallel, branches: [left, right], onSuccess: sum }',
        task('left', 'return { output: 1 };'),
        task('right', 'return { output: 2 };'),
        task('sum', 'const { left, right } = input.outputs.both; return { output: left * 10 + right };'),
      ),
    );
    expect(cluster.finish(execution)).toMatchObject({ output: 12, leg: 1 });
  });

  test('waits for an event, also one that was published before it asked, and goes on with its payload', () => {
    const cluster = new FlowCluster({ sandbox });
    const execution = cluster.start(
      flowText(
        '{ id: paid, type: event-trigger, event: paid, onSuccess: shipped }',
        '{ id: shipped, type: event-trigger, event: shipped, onSuccess: note }',
        task('note', 'return { output: [input.outputs.paid, input.outputs.shipped] };'),
      ),
    );
    cluster.wait(2_000);
    expect(cluster.status(execution)).toBe('running');
    expect(cluster.ask({ kind: 'publish-event', event: 'shipped', payload: 'van' })).toEqual({
      kind: 'event-published',
      executions: 1,
    });
    expect(cluster.ask({ kind: 'publish-event', event: 'paid', payload: { sum: 5 } }, 2)).toEqual({
      kind: 'event-published',
      executions: 1,
    });
    expect(cluster.finish(execution).output).toEqual([{ sum: 5 }, 'van']);
    expect(cluster.ask({ kind: 'publish-event', event: 'paid', payload: 1 })).toEqual({
      kind: 'event-published',
      executions: 0,
    });
  });

  test('lets a step that publishes an event set another execution going', () => {
    const cluster = new FlowCluster({ sandbox });
    const waiting = cluster.start(flowText('{ id: wait, type: event-trigger, event: go }'));
    const text = flowText(task('go', "return { effects: [{ kind: 'publish-event', event: 'go', payload: 7 }] };"));
    cluster.start(text.replace('id: flow', 'id: other'));
    expect(cluster.finish(waiting).output).toBe(7);
  });

  test('fails an event that does not come in time', () => {
    const cluster = new FlowCluster({ sandbox });
    const execution = cluster.start(
      flowText(
        '{ id: wait, type: event-trigger, event: go, timeout: 3000, onFailure: late }',
        task('late', "return { output: input.failure.step + ' ' + input.failure.reason };"),
      ),
    );
    cluster.wait(2_500);
    expect(cluster.status(execution)).toBe('running');
    expect(cluster.finish(execution).output).toBe('wait timeout');
  });

  test('tries a step again after a growing wait, and keeps what it did before apart', () => {
    const cluster = new FlowCluster({ sandbox });
    const source = `if (input.attempt < 3) throw new Error('not yet'); ${appending('log', 'x')}`;
    const execution = cluster.start(flowText(task('try', source, 'retryPolicy: { maxAttempts: 3, backoffMs: 400 }')));
    const done = cluster.finish(execution);
    expect(done).toMatchObject({ status: 'completed', leg: 3 });
    expect(done.log.map(({ event }) => event)).toEqual(['started', 'retrying', 'retrying', 'completed', 'completed']);
    expect(cluster.register('log')).toBe('x');
    const waits = cluster.said('retry-waiting').map(({ value }) => (value as { delayMs: number }).delayMs);
    expect(waits.length).toBe(2);
    expect(waits[0]).toBeGreaterThanOrEqual(200);
    expect(waits[0]).toBeLessThanOrEqual(400);
    expect(waits[1]).toBeGreaterThanOrEqual(400);
    expect(waits[1]).toBeLessThanOrEqual(800);
  });

  test.each([
    ['memory', 'const all = []; for (;;) all.push(new Uint8Array(1e6));'],
    ['fuel', 'for (;;);'],
    ['output', 'return { output: "x".repeat(17000) };'],
    ['stack', 'const deeper = () => 1 + deeper(); deeper();'],
    ['error', 'throw new Error("no");'],
    ['effects', 'return { effects: [{ kind: "transfer", amount: 1e9 }] };'],
    ['effects', 'return { effects: [{ kind: "append", key: "", value: "x" }] };'],
  ])('fails a step for its %s alike at every executor', (reason, source) => {
    const cluster = new FlowCluster({ sandbox });
    const execution = cluster.start(flowText(task('bad', source, 'resourceLimits: { fuel: 50000000 }')));
    expect(cluster.finish(execution)).toMatchObject({ status: 'failed', failure: { step: 'bad', reason } });
    expect(cluster.said('evidence')).toEqual([]);
  });

  test('gives up a step that takes too long by the clock, once f + 1 say so', () => {
    const cluster = new FlowCluster({ sandbox });
    for (const node of cluster.nodes.keys()) {
      cluster.world.setLimits(node, { fuelPerMs: 1 });
    }
    const execution = cluster.start(flowText(task('slow', 'return 1;', 'timeout: 500')));
    expect(cluster.finish(execution)).toMatchObject({ status: 'failed', failure: { step: 'slow', reason: 'timeout' } });
    expect(cluster.said('leg-committed')[0]?.value).toMatchObject({ claim: 'gave-up' });
    expect(cluster.said('evidence')).toEqual([]);
  });

  test('pauses, resumes and aborts', () => {
    const cluster = new FlowCluster({ sandbox });
    const text = flowText(
      '{ id: wait, type: event-trigger, event: go, onSuccess: note }',
      task('note', appending('log', 'x')),
    );
    const [first, second] = [cluster.start(text), cluster.startAgain('flow', null)];
    const control = (execution: string, action: 'pause' | 'resume' | 'abort') =>
      cluster.ask({ kind: 'control-execution', execution, control: action });
    expect(control(first, 'pause')).toMatchObject({ kind: 'execution', status: 'paused' });
    expect(control(first, 'pause')).toMatchObject({ kind: 'refused' });
    expect(control(second, 'abort')).toMatchObject({ kind: 'execution', status: 'aborted' });
    expect(control(second, 'resume')).toMatchObject({ kind: 'refused' });
    cluster.ask({ kind: 'publish-event', event: 'go', payload: null });
    cluster.wait(3_000);
    expect(cluster.register('log')).toBeNull();
    expect(control(first, 'resume')).toMatchObject({ kind: 'execution', status: 'running' });
    expect(cluster.finish(first).status).toBe('completed');
    expect(cluster.register('log')).toBe('x');
  });

  test('goes on when an executor dies in the middle of a step, and says who took over', () => {
    const cluster = new FlowCluster({ sandbox });
    const execution = cluster.start(
      flowText(task('a', appending('log', 'a'), 'onSuccess: b'), task('b', appending('log', 'b'))),
    );
    cluster.wait(1_000, () => cluster.said('step-started').length > 0);
    const victim = cluster.said('step-started')[0]?.node ?? 0;
    const other = (victim + 1) % 4;
    cluster.world.crash(victim);
    expect(cluster.finish(execution, 20_000, other).status).toBe('completed');
    expect(cluster.register('log', other)).toBe('ab');
    expect(cluster.said('step-reassigned')[0]?.value).toMatchObject({ execution, from: victim });
  });

  test('goes on from what is committed after every node was restarted', () => {
    const cluster = new FlowCluster({ sandbox });
    const text = flowText(
      task('a', appending('log', 'a'), 'onSuccess: wait'),
      '{ id: wait, type: event-trigger, event: go, onSuccess: b }',
      task('b', appending('log', 'b')),
    );
    const execution = cluster.start(text);
    cluster.wait(2_000);
    for (const node of cluster.nodes.keys()) {
      cluster.world.crash(node);
    }
    for (const node of cluster.nodes.keys()) {
      cluster.restart(node);
    }
    cluster.wait(200);
    cluster.ask({ kind: 'publish-event', event: 'go', payload: null });
    expect(cluster.finish(execution).status).toBe('completed');
    expect(cluster.register('log')).toBe('ab');
  });

  test('leaves alone what ended while a node was away that comes back by a snapshot', () => {
    const snapshots = { everyBlocks: 8, everyBytes: 2 ** 30, keptBlocks: 0, pieceBytes: 500 };
    const cluster = new FlowCluster({ sandbox, snapshots });
    const execution = cluster.start(flowText(task('a', 'throw 1;', 'retryPolicy: { maxAttempts: 2, backoffMs: 500 }')));
    cluster.wait(300);
    cluster.world.crash(3);
    cluster.finish(execution);
    for (let round = 0; round < 20; round += 1) {
      cluster.ask({ kind: 'write', key: 'r', value: `${round}` });
    }
    cluster.restart(3);
    cluster.wait(5_000, () => cluster.said('sync-finished').length > 0);
    expect(cluster.said('sync-finished').map(({ node }) => node)).toEqual([3]);
    expect(cluster.nodes[3]?.flows.underWay()).toBe(0);
  });

  test('goes on at a node that lost its disk and came back by a snapshot', () => {
    const snapshots = { everyBlocks: 8, everyBytes: 2 ** 30, keptBlocks: 0, pieceBytes: 500 };
    const cluster = new FlowCluster({ sandbox, snapshots });
    const text = flowText(
      task('a', appending('log', 'a'), 'onSuccess: wait'),
      '{ id: wait, type: event-trigger, event: go, onSuccess: b }',
      task('b', appending('log', 'b')),
    );
    const execution = cluster.start(text);
    cluster.world.crash(3);
    cluster.world.disk(3).wipe();
    for (let count = 0; count < 30; count += 1) {
      cluster.ask({ kind: 'write', key: 'k', value: String(count) });
    }
    cluster.restart(3);
    cluster.wait(20_000, () => cluster.status(execution, 3) === 'running');
    expect(cluster.said('sync-finished').map(({ node }) => node)).toEqual([3]);
    expect(cluster.nodes[3]?.flows.flow('flow')?.flow.steps.length).toBe(3);
    // A new view has to be final before it votes again; then two others are enough for it.
    for (let count = 0; count < 3; count += 1) {
      cluster.ask({ kind: 'write', key: 'k', value: 'again' });
    }
    cluster.wait(3_000);
    cluster.world.crash(0);
    cluster.ask({ kind: 'publish-event', event: 'go', payload: null }, 3);
    expect(cluster.finish(execution, 20_000, 3).status).toBe('completed');
    expect(cluster.register('log', 3)).toBe('ab');
  });

  test('keeps each checkpoint as a block whose name is its digest', () => {
    const hash = (bytes: Uint8Array) => new Uint8Array(createHash('sha256').update(bytes).digest());
    const cluster = new FlowCluster({ sandbox });
    const execution = cluster.start(flowText(task('a', 'return { output: 1 };')));
    cluster.finish(execution);
    cluster.wait(500);
    const report = cluster.nodes[1]?.flows.execution(execution);
    expect(report?.checkpoints.length).toBe(2);
    const name = report?.checkpoints[1] ?? '';
    const bytes = cluster.nodes[2]?.flows.checkpoint(name) ?? new Uint8Array();
    expect(decode(executionCodec, bytes)).toEqual(report?.execution);
    const { crypto } = cluster.world.node(1);
    expect(CID.parse(name)).toMatchObject({ version: 1, code: 0x55 });
    expect([...CID.parse(name).multihash.digest]).toEqual([...crypto.hash(bytes)]);
    expect(hash(bytes).length).toBe(32);
    expect(cluster.ask({ kind: 'read-execution', execution })).toMatchObject({
      checkpoint: crypto.hash(bytes),
      output: 1,
    });
    expect(cluster.nodes[2]?.flows.checkpoint('nonsense')).toBeNull();
  });

  test('has a checkpoint on f + 1 disks once it is pinned, as any other block', () => {
    const cluster = new FlowCluster({ sandbox });
    const execution = cluster.start(flowText(task('a', 'return { output: 1 };')));
    cluster.finish(execution);
    cluster.wait(500);
    const cid = cluster.nodes[1]?.flows.execution(execution)?.checkpoints.at(-1) ?? '';
    const { length: size } = cluster.nodes[2]?.flows.checkpoint(cid) ?? [];
    const { digest, codec } = readCid(cid) as Identified;
    const holders = () => cluster.nodes.filter((_, index) => cluster.world.disk(index).contents().has(`blocks/${cid}`));
    expect(holders()).toEqual([]);

    const blocks = [{ digest: digest as Uint8Array, size }];
    expect(cluster.ask({ kind: 'pin', codec, blocks })).toEqual({ kind: 'pinned', cid, blocks: 1, bytes: size });
    cluster.wait(1_000);
    expect(holders()).toHaveLength(2);
    expect(cluster.nodes[0]?.blocks.pins().pins).toEqual([{ cid, blocks: 1, bytes: size }]);
  });

  test('knows a start again that comes with the time of another node, also when its proof is gone', () => {
    const snapshots = { everyBlocks: 4, everyBytes: 2 ** 30, keptBlocks: 0, pieceBytes: 1_000 };
    const cluster = new FlowCluster({ sandbox, snapshots });
    cluster.start(flowText(task('a', 'return { output: 1 };')));
    const heard: Answer[] = [];
    const start = (node: number, startedAtMs: number, input: Json = null): void => {
      const operation = { kind: 'start-flow', flow: 'flow', version: null, input, startedAtMs } as const;
      const request = { client: 'again', sequence: 1, expiresAfterView: 9_000, operation };
      cluster.nodes[node]?.submit(request, (answer) => heard.push(answer));
      cluster.wait(1_000);
    };
    start(0, 1);
    start(1, 2);
    start(2, 3, 'another input');
    expect(heard).toMatchObject([{ outcome: 'ok' }, { outcome: 'ok' }, { outcome: 'fail', reason: 'name-taken' }]);
    expect(heard[1]).toEqual(heard[0]);

    for (let block = 0; block < 8; block += 1) {
      cluster.ask({ kind: 'write', key: 'k', value: `${block}` });
    }
    cluster.wait(1_000);
    cluster.world.crash(3);
    cluster.restart(3);
    cluster.wait(1_000);
    start(3, 4);
    start(3, 5, 'another input');
    expect(heard.slice(3)).toMatchObject([
      { outcome: 'info', reason: 'proof-gone', result: { kind: 'execution-started' } },
      { outcome: 'fail', reason: 'name-taken' },
    ]);
  });

  test('keeps versions of a flow apart, and refuses what is taken, unknown or malformed', () => {
    const cluster = new FlowCluster({ sandbox });
    const text = flowText(task('a', 'return { output: 1 };'));
    cluster.start(text);
    cluster.start(text.replace('"1"', '"2"').replace('output: 1', 'output: 2'));
    const outputs = [null, '1', '2'].map((version) => cluster.finish(cluster.startAgain('flow', null, version)).output);
    expect(outputs).toEqual([2, 1, 2]);
    const created = cluster.nodes[3]?.flows;
    expect(created?.list().flows).toEqual([{ id: 'flow', owner: 'tester', versions: ['1', '2'] }]);
    expect(created?.flow('flow', '1')?.flow.version).toBe('1');
    expect(created?.flow('../etc')).toBeNull();
    expect(created?.execution('nonsense')).toBeNull();

    const flow = created?.flow('flow')?.flow;
    if (flow === undefined) {
      throw new Error('the flow is gone');
    }
    const refused = (reason: RegExp) => ({ kind: 'refused', reason: expect.stringMatching(reason) });
    expect(cluster.ask({ kind: 'create-flow', flow })).toEqual(refused(/has a version "2" already/));
    expect(cluster.ask({ kind: 'create-flow', flow: { ...flow, owner: 'thief', version: '3' } })).toEqual(
      refused(/belongs to another owner/),
    );
    expect(cluster.ask({ kind: 'create-flow', flow: { ...flow, id: 'new', steps: [] } })).toEqual(
      refused(/^steps has to have/),
    );
    const start = { kind: 'start-flow', flow: 'none', version: null, input: null, startedAtMs: 0 } as const;
    expect(cluster.ask(start)).toEqual(refused(/there is no flow "none"/));
    expect(cluster.ask({ kind: 'read-execution', execution: 'f'.repeat(32) })).toEqual(
      refused(/there is no execution/),
    );
  });

  test('says of an effect that a register refuses that it did not take place', () => {
    const cluster = new FlowCluster({ sandbox });
    cluster.ask({ kind: 'write', key: 'log', value: 'f'.repeat(requestBounds.valueBytes) });
    const effects = [
      { kind: 'append', key: 'log', value: 'x' },
      { kind: 'compare-and-set', key: 'other', expected: 'a', value: 'b' },
      { kind: 'append', key: 'other', value: 'y' },
    ];
    const execution = cluster.start(flowText(task('a', `return { effects: ${JSON.stringify(effects)} };`)));
    expect(cluster.finish(execution).status).toBe('completed');
    const refused = cluster.said('effect-refused').filter(({ node }) => node === 0);
    expect(refused.map(({ value }) => (value as { why: string }).why)).toEqual(['no room', 'mismatch']);
    expect(cluster.said('applied').filter(({ node }) => node === 0)).toHaveLength(1);
  });

  test('takes no leg that is not certified', () => {
    const cluster = new FlowCluster({ sandbox });
    const execution = cluster.start(
      flowText('{ id: wait, type: event-trigger, event: go, onSuccess: a }', task('a', appending('log', 'x'))),
    );
    const before = cluster.checkpoint(execution);
    const results = [{ cursor: 0, step: 'wait', attempt: 1, outcome: { kind: 'gave-up' } }] as const;
    const leg = {
      kind: 'commit-leg',
      execution,
      before,
      claim: 'gave-up',
      results,
      proof: new Uint8Array(32),
    } as const;
    // Not even into a block: who hands in many would have every node check them all.
    expect(() => cluster.ask(leg)).toThrow('refused');
    expect(() => cluster.ask({ ...leg, claim: 'results' })).toThrow('refused');
    expect(cluster.status(execution)).toBe('running');
  });

  test('takes the word of no single executor, and names the one that lies', () => {
    const cluster = new FlowCluster({ sandbox, byzantineNode: 2 });
    const text = flowText(task('a', appending('log', 'a')));
    cluster.start(text);
    const executions = Array.from({ length: 12 }, () => cluster.startAgain('flow', null));
    expect(executions.map((execution) => cluster.finish(execution).output)).toEqual(executions.map(() => 'a'));
    const evidence = cluster.said('evidence').filter(({ node }) => node !== 2);
    expect(new Set(evidence.map(({ value }) => (value as { accused: number }).accused))).toEqual(new Set([2]));
    const quarantined = cluster.said('seat-quarantined');
    expect(quarantined.map(({ node }) => node).sort()).toEqual([0, 1, 2, 3]);
    expect(quarantined.every(({ value }) => (value as { seat: number }).seat === 2)).toBe(true);
  });

  test('tells what is under way: steps that run or wait out a backoff, not what waits for an event', () => {
    const cluster = new FlowCluster({ sandbox });
    const failing = task(
      'a',
      'throw 1;',
      'retryPolicy: { maxAttempts: 2, backoffMs: 500 }, onSuccess: wait, onFailure: wait',
    );
    const execution = cluster.start(flowText(failing, '{ id: wait, type: event-trigger, event: go }'));
    cluster.wait(300);
    expect(cluster.nodes.map(({ flows }) => flows.underWay())).toEqual([1, 1, 1, 1]);
    cluster.wait(2_000);
    expect(cluster.nodes.map(({ flows }) => flows.underWay())).toEqual([0, 0, 0, 0]);
    expect(cluster.status(execution)).toBe('running');
  });

  test('stands still where nobody takes over: a broken rule shows', () => {
    const rules = { ...soundRules, flows: { ...soundRules.flows, takesOver: () => false } };
    const cluster = new FlowCluster({ sandbox, rules });
    // The step must outlast the response to its start.
    const execution = cluster.start(flowText(task('a', 'for (let turn = 0; turn < 100000; turn++);')));
    cluster.wait(1_000, () => cluster.said('step-started').length > 0);
    const victim = cluster.said('step-started')[0]?.node ?? 0;
    cluster.world.crash(victim);
    expect(cluster.finish(execution, 20_000, (victim + 1) % 4).status).toBe('running');
  });
});
