import { onTestFinished } from 'vitest';
import {
  host,
  startMariadb,
  startMongodb,
  startPostgres,
  startRedis,
} from '../../../packages/chaos/protocols/src/testing/servers.ts';
import { notesAt } from './notes.mjs';

export const stores = {
  postgres: { start: startPostgres, url: (at: string) => `postgresql://postgres@${at}/postgres` },
  mysql: { start: startMariadb, url: (at: string) => `mysql://root@${at}/test` },
  mongodb: { start: startMongodb, url: (at: string) => `mongodb://${at}/app?directConnection=true` },
  redis: { start: startRedis, url: (at: string) => `redis://${at}` },
};

export const storeNames = Object.keys(stores) as (keyof typeof stores)[];

export const traffic = {
  run: [process.execPath, '-e', `fetch(process.env.BASE_URL + '/notes', { method: 'POST' })`],
  env: { BASE_URL: '{url}' },
};

/** A server that no run has started. */
export async function foreignStore(name: keyof typeof stores) {
  const { port, stop } = await stores[name].start();
  onTestFinished(stop);
  const url = stores[name].url(`${host}:${port}`);
  const notes = await notesAt(url);
  onTestFinished(notes.close);

  /** Adds notes until the run has ended, and tells how many of them are gone. */
  async function lostDuring(run: Promise<unknown>): Promise<number> {
    const adding: Promise<unknown>[] = [];
    const timer = setInterval(() => adding.push(notes.add(0)), 50);
    await run.finally(() => clearInterval(timer));
    return (await Promise.all(adding)).length - (await notes.count());
  }
  return { port: String(port), url, notes, lostDuring };
}
