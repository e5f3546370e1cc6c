import assert from 'node:assert/strict';
import { once } from 'node:events';
import { db } from '../shop.js';
import { optionsOf, startQueue } from '../wallets.js';
import { it, withStore } from './runner.js';

withStore();

for (const name of ['locked', 'steps', 'once', 'attempts', 'final'])
  it(name, async () => {
    await db.query(`create table if not exists ${name} (id serial primary key, cents int)`);
    await db.query(`create table if not exists ${name}_parts (id text primary key)`);
    const [{ id }] = (await db.query(`insert into ${name} (cents) values (0) returning id`)).rows;
    const { queue, worker } = startQueue();
    const completed = once(worker, 'completed');

    await queue.add(name, { id }, optionsOf(name));

    await completed;
    await Promise.all([worker.close(), queue.close()]);
    assert.deepEqual((await db.query(`select cents from ${name} where id = $1`, [id])).rows, [{ cents: 10 }]);
  });
