import { type Ports, StorageFailed } from '@qflow/ports';
import { createWorld } from '@qflow/simulation';
import { expect, test } from 'vitest';
import { stoppable } from './standing-still.ts';

test('what a node did in its last turn takes effect in order, and waits at a disk that refuses it by now', () => {
  const done: string[] = [];
  let isFull = true;
  const log = {
    append(record: Uint8Array) {
      if (isFull) throw new StorageFailed('consensus', 'ENOSPC');
      done.push(`written ${record[0]}`);
    },
  };
  const ports = {
    network: { send: (_: number, message: Uint8Array) => done.push(`sent ${message[0]}`) },
    storage: { openLog: () => log },
    trace: { emit: (event: string) => done.push(event) },
  };
  const node = stoppable(ports as unknown as Ports);
  const consensus = node.ports.storage.openLog('consensus');

  node.stop();
  node.ports.trace.emit('voting', null);
  consensus.append(Uint8Array.of(1));
  node.ports.network.send(2, Uint8Array.of(1), 'consensus');
  expect(done).toEqual([]);

  expect(node.goOn()).toBe(false);
  expect(node.goOn()).toBe(false);
  expect(done).toEqual(['voting']);
  isFull = false;
  expect(node.goOn()).toBe(true);
  expect(done).toEqual(['voting', 'written 1', 'sent 1']);
});

test('a node that dies amid what it had held back gets no further than its disk lets it', () => {
  const world = createWorld({ seed: 1, nodes: 1 });
  const said: string[] = [];
  world.onTrace(({ event }) => said.push(event));
  const { ports, stop, doSome } = stoppable(world.node(0));
  const log = ports.storage.openLog('votes');
  stop();
  ports.trace.emit('before', null);
  log.sync();
  ports.trace.emit('after', null);
  world.disk(0).set({ failure: { code: 'EIO', on: ['sync'], after: 0, share: 1, halfWritten: false } });

  doSome(3);

  expect(said).toEqual(['before']);
});
