import { EventEmitter } from 'node:events';
import { ABORTED } from '@qflow/core';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { namingFor } from '../system/naming.ts';
import { clientsOf } from './client.ts';
import type { DatabaseOptions } from './options.ts';
import { Pool } from './pool.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const connectionTo = (node: string) => Object.assign(new EventEmitter(), { node, close: vi.fn() });
type Connection = ReturnType<typeof connectionTo>;

const write = { f: 'write', key: 'k', value: 'v' };
const never = () => new Promise<never>(() => undefined);
const failing = (message: string) => () => Promise.reject(new Error(message));

/** Two nodes, on which every operation is `serve`. */
function cluster(
  serve: (connection: Connection) => Promise<unknown>,
  classify: DatabaseOptions<Connection>['classify'] = () => false,
) {
  const connect = vi.fn(async (node: string) => connectionTo(node));
  const pools = new Map(['n1', 'n2'].map((node) => [node, new Pool(() => connect(node))]));
  const used: Connection[] = [];
  const operation = async (connection: Connection) => {
    used.push(connection);
    return (await serve(connection)) as never;
  };
  const operations = { read: operation, elements: operation, write: operation, acquire: operation, release: operation };
  const clients = clientsOf({ operations, classify }, (node) => pools.get(node)!);
  const client = () => clients({ first: 0, endpoints: () => [...pools.keys()] }, namingFor());
  return { connect, used, client };
}

test('a timeout leaves a write unknown whatever classify says, sends it once, and closes the connection', async () => {
  const { client, used } = cluster(never, () => 'not-leader');
  const outcome = client().apply(write, 100);
  await vi.advanceTimersByTimeAsync(100);

  expect(await outcome).toEqual({ type: 'info', error: 'no response within 100 ms', cause: 'timeout', node: 'n1' });
  expect(used).toHaveLength(1);
  expect(used[0]!.close).toHaveBeenCalled();
});

test.each([
  ['write', false, { type: 'info', error: 'no', cause: 'other' }],
  ['read', false, { type: 'fail', error: 'no' }],
  ['write', 'aborted', { type: 'fail', error: ABORTED }],
  ['write', 'rejected', { type: 'fail', error: 'no', cause: 'status' }],
  ['write', 'not-leader', { type: 'fail', error: 'n1: no; n2: no', cause: 'status' }],
  ['write', 'conflict', { type: 'info', error: expect.stringContaining('classify returned "conflict"') }],
])('an error of a %s that is classified as %s', async (f, kind, outcome) => {
  const { client } = cluster(failing('no'), () => kind as never);

  expect(await client().apply({ ...write, f }, 100)).toMatchObject(outcome);
});

test('a request that could not be sent goes to the next node', async () => {
  const { client, connect } = cluster(async () => true);
  connect.mockImplementationOnce(failing('refused'));

  expect(await client().apply(write, 100)).toMatchObject({ type: 'ok', node: 'n2' });
});

test('a connection that comes after the timeout is closed unused', async () => {
  const { client, connect, used } = cluster(async () => true);
  const late = connectionTo('n1');
  connect.mockImplementationOnce(() => new Promise((resolve) => setTimeout(resolve, 200, late)));
  const outcome = client().apply(write, 100);
  await vi.advanceTimersByTimeAsync(200);

  expect(await outcome).toMatchObject({ type: 'fail', cause: 'timeout' });
  expect(used).toEqual([]);
  expect(late.close).toHaveBeenCalled();
});

test('clients share a connection until it reports an error', async () => {
  const { client, connect, used } = cluster(async () => true);
  await client().apply(write, 100);
  await client().apply(write, 100);
  expect(connect).toHaveBeenCalledTimes(1);

  used[0]!.emit('error', new Error('reset'));
  await client().apply(write, 100);
  expect(connect).toHaveBeenCalledTimes(2);
});

test('a burst waits for the connections of the pool', async () => {
  const { client, connect } = cluster(() => new Promise((resolve) => setTimeout(resolve, 10)));
  const outcomes = Promise.all(Array.from({ length: 100 }, () => client().apply(write, 100)));
  await vi.advanceTimersByTimeAsync(100);

  expect((await outcomes).filter(({ type }) => type !== 'ok')).toEqual([]);
  expect(connect).toHaveBeenCalledTimes(32);
});

test('a server that is slow to connect to serves again after a stall, in spite of the backlog', async () => {
  let isStalled = true;
  const { client, connect } = cluster(() => (isStalled ? never() : Promise.resolve()));
  connect.mockImplementation((node) => new Promise((resolve) => setTimeout(resolve, 40, connectionTo(node))));
  const outcomes = [];
  for (let ms = 0; ms < 400; ms++) {
    isStalled = ms < 150;
    outcomes.push(client().apply(write, 100));
    await vi.advanceTimersByTimeAsync(1);
  }
  await vi.advanceTimersByTimeAsync(100);

  expect(await outcomes.at(-1)).toMatchObject({ type: 'ok' });
});

test('the read of a whole set may outlast the timeout of a request', async () => {
  const { client } = cluster(() => new Promise((resolve) => setTimeout(resolve, 10_000, ['a'])));
  const outcome = client().apply({ f: 'read', key: 'elements', value: null }, 100);
  await vi.advanceTimersByTimeAsync(10_000);

  expect(await outcome).toMatchObject({ type: 'ok', value: ['a'] });
});

test('the holder of a lock keeps its connection until the release', async () => {
  const { client, used } = cluster(async () => true);
  const [holder, lock] = [client(), { key: 'k', value: { holder: 'a', leaseMs: 1 } }];
  await holder.apply({ ...lock, f: 'acquire' }, 100);
  await client().apply(write, 100);
  await vi.advanceTimersByTimeAsync(10_000);
  await holder.apply({ ...lock, f: 'release' }, 100);

  expect(used.map((connection) => used.indexOf(connection))).toEqual([0, 1, 0]);
  expect(used[0]!.close).not.toHaveBeenCalled();
});
