import assert from 'node:assert/strict';
import { once } from 'node:events';
import { processOrder, startQueue } from '../jobs.js';
import { addItem } from '../shop.js';
import { it, withStore } from './runner.js';

withStore();

it('a processor', async () => {
  assert.equal(await processOrder({ data: { id: await addItem(3), count: 2 } }), true);
});

it('a worker', async () => {
  // Calls are assigned by their time, so those of a starting worker would make `addItem` look like an entry.
  const id = await addItem(3);
  const { queue, worker } = startQueue();
  const completed = once(worker, 'completed');
  await queue.add('order', { id, count: 2 });
  assert.equal((await completed)[1], true);
  await Promise.all([worker.close(), queue.close()]);
});
