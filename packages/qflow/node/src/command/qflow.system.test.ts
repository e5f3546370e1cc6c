import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { getPriority, tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type Result, verifyAnswer } from '@qflow/engine';
import { afterEach, beforeAll, describe, expect, test } from 'vitest';
import { needs } from '../../../../../tests/support/needs.ts';
import { proofFromJson } from '../api/answer-json.ts';
import { clusterVerifier } from '../crypto/cluster-crypto.ts';
import { logRecords } from '../storage/log-file.ts';
import { StartedCommand, TestCluster } from './testing/test-cluster.ts';

beforeAll(() => {
  execFileSync(process.execPath, [fileURLToPath(new URL('../../../../../scripts/bundle.mjs', import.meta.url))]);
});

describe('four nodes', () => {
  test('write through each of them, go on without one, take it back, and stop when told to', async () => {
    await using cluster = await TestCluster.make(4);
    await cluster.startAll();
    const first = await Promise.all([0, 1, 2, 3].map((index) => cluster.write(index, `k${index}`, 'v')));
    expect(first.map(({ status }) => status)).toEqual([200, 200, 200, 200]);

    cluster.node(2).child.kill('SIGKILL');
    expect(await cluster.node(2).exited).toBe('SIGKILL');
    for (const index of [0, 1, 3]) {
      expect((await cluster.write(index, 'k2', `without ${index}`)).status).toBe(200);
    }

    const said = () => cluster.events(0).map(({ event }) => event);
    await expect.poll(said, { timeout: 30_000 }).toContain('circuit-opened');

    await cluster.start(2);
    await expect.poll(said, { timeout: 30_000 }).toContain('circuit-closed');
    const { finalized } = await cluster.health(0);
    expect(finalized.height).toBeGreaterThan(0);
    await expect
      .poll(async () => (await cluster.health(2)).finalized.height, { timeout: 30_000 })
      .toBeGreaterThanOrEqual(finalized.height);
    await expect.poll(async () => (await cluster.health(2)).status, { timeout: 30_000 }).toBe('ok');
    expect((await cluster.ask(2, 'GET', '/api/v1/registers/k2')).body).toMatchObject({
      value: 'without 3',
      version: 4,
    });
    // Nobody asks, nothing moves: all have come to the same end.
    await expect
      .poll(
        async () =>
          new Set(
            await Promise.all([0, 1, 2, 3].map(async (index) => (await cluster.health(index)).finalized.stateRoot)),
          ).size,
        { timeout: 30_000 },
      )
      .toBe(1);

    for (const index of [0, 1, 2, 3]) {
      cluster.node(index).child.kill('SIGTERM');
    }
    // Zero only when all was closed within two seconds.
    expect(await Promise.all([0, 1, 2, 3].map((index) => cluster.node(index).exited))).toEqual([0, 0, 0, 0]);
  });

  test('that cannot agree any more say at their stop that nobody can tell what became of a request', async () => {
    await using cluster = await TestCluster.make(4);
    await cluster.startAll();
    await cluster.write(0, 'k', 'before');
    // Their links stay open for a while.
    for (const index of [2, 3]) {
      cluster.node(index).child.kill('SIGSTOP');
    }
    const waiting = cluster.write(0, 'k', 'without a quorum');
    await expect.poll(async () => (await cluster.health(0)).pendingRequests).toBe(1);
    cluster.node(0).child.kill('SIGTERM');

    expect(await waiting).toMatchObject({ status: 504, body: { error: { code: 'stopping', outcome: 'info' } } });
    expect(await cluster.node(0).exited).toBe(0);
  });

  test('that lost half of them are degraded and refuse at once, until they are back', async () => {
    await using cluster = await TestCluster.make(4);
    await cluster.startAll();
    for (const index of [2, 3]) {
      cluster.node(index).child.kill('SIGKILL');
      await cluster.node(index).exited;
    }
    await expect.poll(async () => (await cluster.health(0)).status).toBe('degraded');
    const refused = await cluster.write(0, 'k', 'without a quorum');
    expect(refused).toMatchObject({ status: 503, body: { error: { code: 'no-quorum', outcome: 'fail' } } });

    await cluster.start(2);
    await expect.poll(async () => (await cluster.health(0)).status, { timeout: 30_000 }).toBe('ok');
    expect((await cluster.write(0, 'k', 'with a quorum')).status).toBe(200);
    expect(cluster.events(0).map(({ event }) => event)).toEqual(
      expect.arrayContaining(['quorum-lost', 'quorum-reached']),
    );
  });

  test(
    "vote ahead of V8's helpers, and let no other thread step back before a flow runs",
    needs(process.platform === 'linux' && getPriority() < 9, 'a nice value below 9, on Linux'),
    async () => {
      await using cluster = await TestCluster.make(4);
      await cluster.startAll();
      await cluster.write(0, 'k', 'v');
      const pid = cluster.node(0).child.pid!;
      const behind = readdirSync(`/proc/${pid}/task`).map((thread) => getPriority(Number(thread)) - getPriority(pid));

      expect(behind.filter((steps) => steps !== 0)).toEqual([7, 7, 7, 7, 7]);
    },
  );

  test('answer with proofs that hold against the public keys alone', async () => {
    await using cluster = await TestCluster.make(4);
    await cluster.startAll();
    await cluster.write(0, 'k', 'v');
    const { body } = await cluster.ask(1, 'GET', '/api/v1/registers/k');
    const { proof, client, sequence, expiresAfterView, view, height, ...result } = body;
    const request = { client, sequence, expiresAfterView, operation: { kind: 'read' as const, key: 'k' } };
    const check = (claimed: Result) =>
      verifyAnswer(
        clusterVerifier(cluster.made.cluster.keys),
        cluster.made.cluster,
        request,
        claimed,
        proofFromJson(proof),
      ).valid;

    expect(result).toEqual({ kind: 'value', value: 'v', version: 1 });
    expect(check(result)).toBe(true);
    expect(check({ ...result, value: 'w' })).toBe(false);
    expect([view, height].every(Number.isInteger)).toBe(true);
  });

  test('know no command that harms them, whoever has the token of their configuration', async () => {
    await using cluster = await TestCluster.make(1);
    await cluster.start(0);
    for (const name of ['arm', 'slow-disk', 'lie', 'message-rules']) {
      expect((await cluster.ask(0, 'POST', `/control/${name}`, {})).status, name).toBe(404);
    }
  });
});

describe('the command', () => {
  const started: StartedCommand[] = [];
  afterEach(async () => {
    await Promise.all(started.splice(0).map((command) => command.end()));
  });
  const run = (...args: string[]) => {
    const command = new StartedCommand(args);
    started.push(command);
    return command;
  };

  test('refuses a bad configuration with a line for each problem', async () => {
    await using cluster = await TestCluster.make(4);
    const file = cluster.made.nodes[0]!.configurationFile;
    const configuration = JSON.parse(readFileSync(file, 'utf8'));
    writeFileSync(file, JSON.stringify({ ...configuration, validators: 5, colour: 'red' }));
    const node = run('node', '--config', file);

    expect(await node.exited).toBe(2);
    expect(node.errors).toMatch(/^qflow: .*configuration\.json: colour is not known here$/m);
  });

  test('refuses unknown flags and commands', async () => {
    const node = run('nod', '--config', 'x');

    expect(await node.exited).toBe(2);
    expect(node.errors).toContain("unknown command 'nod'");
  });

  test('makes a cluster, once', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'qflow-genesis-'));
    const args = ['genesis', '--validators', '1', '--directory', join(directory, 'one')];

    expect(await run(...args).exited).toBe(0);
    const again = run(...args);
    expect(await again.exited).toBe(2);
    expect(again.errors).toContain('cluster.json exists already');
    rmSync(directory, { recursive: true });
  });

  test('ends with 65 when the log is damaged in its middle, and starts with a torn one', async () => {
    await using cluster = await TestCluster.make(1);
    await cluster.start(0);
    await cluster.write(0, 'k', 'a');
    await cluster.write(0, 'k', 'b');
    cluster.node(0).child.kill('SIGTERM');
    await cluster.node(0).exited;
    const log = join(cluster.made.nodes[0]!.dataDirectory, 'consensus.log');
    const whole = readFileSync(log);
    truncateSync(log, whole.length - 1);
    await cluster.start(0);
    cluster.node(0).child.kill('SIGKILL');
    await cluster.node(0).exited;

    const damaged = Buffer.from(whole);
    damaged[logRecords(whole)[2]!.end - 1]! ^= 1;
    writeFileSync(log, damaged);
    const node = run('node', '--config', cluster.made.nodes[0]!.configurationFile);
    expect(await node.exited).toBe(65);
    expect(node.errors).toMatch(/^qflow: Log "consensus" is damaged at byte \d+, .*\n$/);
  });

  test('says who holds the data directory, and which port is taken', async () => {
    await using cluster = await TestCluster.make(2);
    await cluster.start(0);
    const second = run('node', '--config', cluster.made.nodes[0]!.configurationFile);
    expect(await second.exited).toBe(1);
    expect(second.errors).toMatch(/^qflow: dataDirectory .* is in use by process \d+: stop it first\n$/);

    const file = cluster.made.nodes[1]!.configurationFile;
    const configuration = JSON.parse(readFileSync(file, 'utf8'));
    const { port } = new URL(cluster.api(0));
    for (const part of ['p2p', 'api']) {
      writeFileSync(file, JSON.stringify({ ...configuration, [part]: { ...configuration[part], port: Number(port) } }));
      const node = run('node', '--config', file);
      expect(await node.exited).toBe(1);
      expect(node.errors).toBe(`qflow: ${part}.port: 127.0.0.1:${port} is in use by another process\n`);
    }
  });

  test('ends with its parent when told to', async () => {
    await using cluster = await TestCluster.make(1);
    const node = run('node', '--config', cluster.made.nodes[0]!.configurationFile, '--exit-with-parent');
    await node.listening();
    node.child.stdin!.end();

    expect(await node.exited).toBe(129);
  });
});
