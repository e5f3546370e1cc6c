import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { StartedCommand, TestCluster } from '../testing/test-cluster.ts';

const root = fileURLToPath(new URL('../../../../../../', import.meta.url));
const example = join(root, 'docs/examples/order.yaml');

/** A port of this machine that nothing listens on. */
let nowhere: string;
let cluster: TestCluster;
let directory: string;

beforeAll(async () => {
  execFileSync(process.execPath, [join(root, 'scripts/bundle.mjs')]);
  directory = mkdtempSync(join(tmpdir(), 'qflow-people-'));
  cluster = await TestCluster.make(4);
  await cluster.startAll();
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  nowhere = urlOf(server);
  server.close();
}, 180_000);
afterAll(async () => {
  rmSync(directory, { recursive: true, force: true });
  await cluster?.[Symbol.asyncDispose]();
});

const urlOf = (server: Server): string => `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

async function qflow(...args: string[]): Promise<{ code: number | string; printed: string; errors: string }> {
  const command = new StartedCommand(args);
  const code = await command.exited;
  return { code, printed: command.printed, errors: command.errors };
}
const onNode = (index: number) => ['--node', cluster.api(index)];
const onAll = () => ['--node', [0, 1, 2, 3].map((index) => cluster.api(index)).join()];
const start = async (input: unknown) =>
  JSON.parse((await qflow('start', 'order', '--input', JSON.stringify(input), '--json', ...onNode(1))).printed)
    .execution;
const large = { lines: [{ price: 500, count: 2 }] };

describe('the command for people', () => {
  test('creates a flow, lists and shows it, and follows a run of it to its end', async () => {
    expect(await qflow('create', example, ...onNode(0))).toMatchObject({
      code: 0,
      printed: 'Created order 1. Run it with: qflow start order',
    });
    expect((await qflow('list', ...onNode(3))).printed).toBe('FLOW   OWNER  VERSIONS\norder  shop   1');
    expect((await qflow('show', 'order', ...onNode(2))).printed).toContain('is-large           condition');

    const input = JSON.stringify({ lines: [{ price: 5, count: 3 }] });
    const followed = await qflow('start', 'order', '--input', input, '--follow', ...onNode(0));
    expect(followed.code).toBe(0);
    expect(followed.printed).toMatch(/^Started \w+$/m);
    expect(followed.printed).toContain('carry-out → {"book":"booked","mail":"mailed"}');
    expect((await cluster.ask(2, 'GET', '/api/v1/registers/orders')).body.value).toBe('15;');
  });

  test('pauses, resumes and aborts a run that waits for an event, publishes that event, and prints the log', async () => {
    const [execution, doomed] = [await start(large), await start(large)];
    const waiting = async () => (await qflow('status', execution, ...onNode(0))).printed;
    await expect.poll(waiting, { timeout: 30_000 }).toContain('at wait-for-approval: waiting');

    expect((await qflow('pause', execution, ...onNode(0))).printed).toBe(`${execution} is paused`);
    expect((await qflow('resume', execution, ...onNode(0))).printed).toBe(`${execution} is running`);
    expect((await qflow('abort', doomed, ...onNode(0))).printed).toBe(`${doomed} is aborted`);
    const published = await qflow('publish', 'approved', '--payload', '{"by":"Ada"}', ...onNode(3));
    expect(published.printed).toBe('approved went to 1 execution');

    const followed = await qflow('status', execution, '--follow', '--json', ...onNode(0));
    expect(followed.code).toBe(0);
    expect(JSON.parse(followed.printed.split('\n').at(-1)!).execution.status).toBe('completed');
    expect((await qflow('logs', execution, ...onNode(0))).printed).toMatch(
      /paused[\s\S]*resumed[\s\S]*wait-for-approval {2}received/,
    );
    expect((await qflow('status', doomed, ...onNode(0))).code).toBe(1);
    expect(await qflow('resume', doomed, ...onNode(0))).toMatchObject({
      code: 1,
      errors: `qflow: execution ${doomed} is aborted, so it cannot resume\n`,
    });
  });

  test('runs a step in WebAssembly, and says what a failed one said, if a node that ran it is named', async () => {
    await qflow('create', join(root, 'docs/examples/module.yaml'), ...onNode(0));
    const echoed = await qflow('start', 'echo', '--input', '{ "__proto__": [1, 2] }', '--follow', ...onNode(0));
    expect([echoed.code, echoed.printed]).toEqual([
      0,
      expect.stringMatching(/echo → \{.*"input":\{"__proto__":\[1,2\]\}/),
    ]);

    const failed = await qflow('start', 'order', '--input', '{}', '--follow', ...onAll());
    expect([failed.code, failed.printed]).toEqual([1, expect.stringMatching(/total failed: error: TypeError: .*$/)]);
    const [, execution] = /^Started (\w+)$/m.exec(failed.printed)!;
    expect((await qflow('logs', execution!, ...onAll())).printed).toMatch(/^total \(attempt 3\) said: TypeError: /m);
  });

  test('lists the executions, and follows one without saying anything twice', async () => {
    const execution = await start(large);
    const following = qflow('status', execution, '--follow', ...onNode(0));
    const waiting = async () => (await qflow('status', execution, ...onNode(0))).printed;
    await expect.poll(waiting, { timeout: 30_000 }).toContain('at wait-for-approval: waiting');
    expect((await qflow('status', ...onNode(0))).printed.split('\n').at(-1)).toMatch(
      new RegExp(`^${execution} +order +1 +running +3 +20[-\\d]+ [:\\d]+$`),
    );

    await qflow('publish', 'approved', ...onNode(0));
    const lines = (await following).printed.split('\n');
    expect(lines).toContain('  carry-out → {"book":"booked","mail":"mailed"}');
    expect(new Set(lines).size).toBe(lines.length);
  });

  test('ends quietly when nobody reads on', async () => {
    const command = new StartedCommand(['start', 'order', '--follow', ...onNode(0)]);
    command.child.stdout!.destroy();
    expect([await command.exited, command.errors]).toEqual([0, '']);
  });

  test('writes, lists and shows documents, and takes entries away', async () => {
    expect((await qflow('documents', ...onNode(0))).printed).toMatch(/^No document yet/);
    expect((await qflow('documents', 'notes', 'title', 'To do', ...onNode(0))).code).toBe(0);
    expect((await qflow('documents', ...onNode(0))).printed).toMatch(/^DOCUMENT .*\nnotes +1 /);
    expect((await qflow('documents', 'notes', ...onNode(0))).printed).toBe('FIELD  VALUE\ntitle  To do');
    await expect.poll(async () => (await qflow('documents', 'notes', 'title', ...onNode(2))).printed).toBe('To do');
    expect((await qflow('documents', 'notes', 'title', '--remove', ...onNode(0))).code).toBe(0);
    expect(await qflow('documents', 'notes', 'title', ...onNode(0))).toMatchObject({
      code: 1,
      errors: 'qflow: document "notes" has no entry "title" here\n',
    });
  });

  test('lists the nodes, and asks each for its health', async () => {
    expect((await qflow('nodes', ...onNode(0))).printed.split('\n')).toHaveLength(5);
    expect((await qflow('health', '--node', `${cluster.api(0)},${cluster.api(1)}`)).code).toBe(0);

    const dark = await qflow('health', '--node', `${cluster.api(0)},${nowhere}`);
    expect([dark.code, dark.printed]).toEqual([1, expect.stringMatching(new RegExp(`^${nowhere} +no answer`, 'm'))]);
  });

  test('asks another node when the first is out of reach', async () => {
    const { code, printed } = await qflow('list', '--node', `${nowhere},${cluster.api(0)}`);
    expect([code, printed]).toEqual([0, expect.stringContaining('order')]);
    // Also with what must not be done twice: nobody has heard of it. Port 1 is one that fetch itself refuses to ask.
    const published = await qflow('publish', 'unheard', '--node', `${nowhere},http://127.0.0.1:1,${cluster.api(0)}`);
    expect(published).toMatchObject({ code: 0, printed: 'unheard went to 0 executions' });
  });
});

describe('bad input', () => {
  test('in a flow is told with the file, the line and the field, before anything is asked', async () => {
    const file = join(directory, 'bad.yaml');
    writeFileSync(file, readFileSync(example, 'utf8').replace('type: condition', 'type: conditon'));
    expect(await qflow('create', file, '--node', nowhere)).toMatchObject({
      code: 2,
      errors: `qflow: ${file}:16:5: steps[1].type has to be one of task, module-call, condition, parallel, event-trigger\n`,
    });
    writeFileSync(file, readFileSync(example, 'utf8').replace('return { output: { sum }', 'retrun { output: { sum }'));
    expect(await qflow('create', file, '--node', nowhere)).toMatchObject({
      code: 2,
      errors: `qflow: ${file}:9:5: steps[0].source is no JavaScript: Unexpected token '{', in line 2 of it\n`,
    });
    expect((await qflow('create', join(directory, 'none.yaml'))).errors).toMatch(
      /^qflow: .*none\.yaml cannot be read: no such file or directory\n$/,
    );
  });

  test('in another encoding is refused, and UTF-8 is read', async () => {
    const text = readFileSync(example, 'utf8').replace('id: order', 'id: umlaut').replace('name: Takes', 'name: Größe');
    const file = join(directory, 'umlaut.yaml');
    writeFileSync(file, text, 'latin1');
    expect(await qflow('create', file, ...onNode(0))).toMatchObject({
      code: 2,
      errors: `qflow: ${file}:3: is no text in UTF-8: save it as UTF-8\n`,
    });
    writeFileSync(file, `\ufeff${text}`);
    await qflow('create', file, ...onNode(0));
    expect((await qflow('show', 'umlaut', ...onNode(0))).printed).toContain('Größe');
  });

  test.each([
    [['list', '--node', 'localhost'], '"localhost" is no URL such as http://127.0.0.1:4200.'],
    [['list', '--timeout', '-1'], 'It must be a number of seconds, at most 3600.'],
    [['start', 'order', '--input', '{\n'], 'qflow: --input is no JSON'],
    [
      ['start', 'order', '--input', '['.repeat(50_000) + ']'.repeat(50_000)],
      'qflow: --input is nested more than 64 deep',
    ],
    [['start', 'order', '--input', '{"id":12345678901234567890}'], 'which would become 12345678901234567000'],
    [['start', 'order', '--input', '@none.json'], 'qflow: none.json cannot be read: no such file or directory'],
    [['documents', '--remove'], 'qflow: --remove takes a document and a field, and no value'],
    [['genesis', '--validators', '4', '--directory', 'none', '--api-port', 'x'], 'a whole number from 1 to 65520'],
  ])('such as %j is one clear line', async (args, says) => {
    const ended = await qflow(...args);
    expect([ended.code, ended.errors]).toEqual([2, expect.stringContaining(says)]);
    expect(ended.errors.trimEnd().split('\n')).toHaveLength(1);
  });

  test('is told from a cluster that cannot be reached', async () => {
    expect(await qflow('list', '--node', nowhere)).toMatchObject({
      code: 1,
      errors: `qflow: no node can be reached: ${nowhere}: ECONNREFUSED. Name others with --node, or start some with qflow cluster\n`,
    });
  });

  test('is told as JSON where JSON was asked for', async () => {
    const { code, printed, errors } = await qflow('start', 'none', '--json', ...onNode(0));
    expect([code, printed, JSON.parse(errors)]).toEqual([
      1,
      '',
      { error: { code: 'conflict', message: 'there is no flow "none"', outcome: 'fail' } },
    ]);
  });

  test('such as a flow or an execution that is not there', async () => {
    for (const args of [
      ['start', 'none'],
      ['status', 'none'],
      ['logs', 'none'],
      ['abort', 'none'],
      ['show', 'none'],
    ]) {
      const ended = await qflow(...args, ...onNode(0));
      expect([ended.code, ended.errors], args.join(' ')).toEqual([1, expect.stringMatching(/^qflow: .*"?none"?.*\n$/)]);
    }
  });
});

describe('a file of the cluster', () => {
  test('is added at one node, got at another, listed and unpinned', async () => {
    const [file, copy] = [join(directory, 'report'), join(directory, 'copy')];
    writeFileSync(file, Buffer.alloc(5 * 1024 * 1024 + 17, 'a line of the report\n'));
    const added = await qflow('blocks', 'add', file, '--json', ...onNode(0));
    expect(added.errors).toBe('');
    const { cid, bytes } = JSON.parse(added.printed);
    expect(bytes).toBeGreaterThan(5 * 1024 * 1024);

    expect(await qflow('blocks', 'get', cid, copy, ...onNode(3))).toMatchObject({
      code: 0,
      printed: `Wrote 5242897 bytes to ${copy}`,
    });
    expect(readFileSync(copy).equals(readFileSync(file))).toBe(true);
    expect((await qflow('blocks', 'list', ...onNode(2))).printed).toContain(cid);
    expect((await qflow('blocks', 'unpin', cid, ...onNode(1))).printed).toBe(`Unpinned ${cid}`);
    expect((await qflow('blocks', 'list', ...onNode(1))).printed).toContain('Nothing is pinned yet');
    expect((await qflow('blocks', 'pin', cid, ...onNode(1))).printed).toMatch(
      /^Pinned bafybei\w+: 7 blocks, \d+ bytes$/,
    );
  }, 60_000);

  test('is printed as it is, and a small one is one block', async () => {
    const file = join(directory, 'small');
    writeFileSync(file, 'hello');
    const cid = 'bafkreibm6jg3ux5qumhcn2b3flc3tyu6dmlb4xa7u5bf44yegnrjhc4yeq';
    expect((await qflow('blocks', 'add', file, ...onNode(0))).printed).toContain(`as ${cid}.`);
    expect((await qflow('blocks', 'get', cid, ...onNode(2))).printed).toBe('hello');
  }, 60_000);

  test('that is not there, or is none, is told in one line', async () => {
    for (const [args, code, said] of [
      [['add', join(directory, 'none')], 2, 'cannot be read: no such file or directory'],
      [['add', directory], 2, 'cannot be read: illegal operation on a directory'],
      [['get', 'readme'], 2, 'readme is no content identifier with SHA-256'],
      [
        ['get', 'bafkreihdwdcefgh4dqkjv67uzcmw7ojee6xedzdetojuzjevtenxquvyku'],
        1,
        'no node that can be reached has block',
      ],
      [['unpin', 'bafkreihdwdcefgh4dqkjv67uzcmw7ojee6xedzdetojuzjevtenxquvyku'], 1, 'this block is not pinned'],
    ] as const) {
      const ended = await qflow('blocks', ...args, ...onNode(0));
      expect([ended.code, ended.errors], args.join(' ')).toEqual([code, expect.stringContaining(said)]);
      expect(ended.errors.trimEnd().split('\n')).toHaveLength(1);
    }
  }, 60_000);
});

describe('a node that', () => {
  /** A server that answers so to whatever is asked; what `answer` gives back is JSON. */
  async function standIn(answer: (path: string, response: ServerResponse, body: string) => unknown) {
    const server = createServer(async (request, response) => {
      const json = await answer(request.url!, response, await text(request));
      if (!response.destroyed) {
        response.end(JSON.stringify(json));
      }
    });
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    return { url: urlOf(server), [Symbol.dispose]: () => void server.close() };
  }

  test('is none is told from one', async () => {
    using other = await standIn(() => ({ hello: 'world' }));
    const ended = await qflow('nodes', '--node', other.url);
    expect([ended.code, ended.errors]).toEqual([1, expect.stringContaining('is it the API of a node?')]);
  });

  test('did what it was asked and went away before it said so leaves the answer to the next, and it is done once', async () => {
    using other = await standIn(async (path, response, body) => {
      if (path.endsWith('/start')) {
        expect((await cluster.ask(0, 'POST', path, JSON.parse(body))).status).toBe(200);
      }
      response.destroy();
    });
    const input = JSON.stringify({ lines: [{ price: 7, count: 11 }] });
    const args = ['start', 'order', '--input', input, '--follow'];
    expect((await qflow(...args, '--node', `${other.url},${cluster.api(1)}`)).code).toBe(0);
    expect((await cluster.ask(2, 'GET', '/api/v1/registers/orders')).body.value.match(/\b77;/g)).toHaveLength(1);
  });

  test('may have done what it was asked is told from one that surely did not', async () => {
    using other = await standIn((path, response) =>
      path.endsWith('/health') ? { expiresAfterView: 1_001 } : response.destroy(),
    );
    for (const args of [
      ['start', 'order'],
      ['documents', 'notes', 'title', 'x'],
    ]) {
      const doubtful = await qflow(...args, '--node', other.url);
      expect([doubtful.code, doubtful.errors]).toEqual([3, expect.stringContaining('it may have happened')]);
    }
  });

  test('cannot do it now leaves it to the next', async () => {
    using other = await standIn((_path, response) => {
      response.statusCode = 503;
      return { error: { code: 'no-quorum', message: 'ask another node', outcome: 'fail' } };
    });
    const url = other.url;
    expect((await qflow('publish', 'unheard', '--node', `${url},${cluster.api(0)}`)).code).toBe(0);
    expect(await qflow('publish', 'unheard', '--node', url)).toMatchObject({
      code: 1,
      errors: 'qflow: ask another node\n',
    });
  });

  test('goes away while somebody follows takes no execution with it', async () => {
    let asked = 0;
    const execution = {
      ...{ id: 'e', flow: 'f', version: '1', status: 'running', stepsTaken: 1 },
      ...{ cursors: [], outputs: [], failure: null },
    };
    using other = await standIn((_path, response) =>
      ++asked > 1 ? response.destroy() : { height: 1, execution, checkpoints: [] },
    );
    const ended = await qflow('status', 'e', '--follow', '--node', other.url);
    expect([ended.code, ended.errors]).toEqual([3, expect.stringContaining('see qflow status e --follow')]);
  });
});
