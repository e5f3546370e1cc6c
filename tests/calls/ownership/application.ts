import { join } from 'node:path';
import { expect } from 'vitest';
import { project } from '../run.ts';
import { foreignStore, stores, traffic } from './stores.ts';

export const AT_DB = '{db.host}:{db.port}';

export const forwarderTo = (port: string) => [
  ...[process.execPath, join(import.meta.dirname, 'forward.mjs')],
  ...['127.0.0.1', '{port}', '127.0.0.1', port],
];

/** The application accepts it whatever notes there are, so a run goes on to its rewinds. */
export const unlimitedTraffic = { ...traffic, run: traffic.run.map((word) => word.replace('/notes', '/more')) };

/** Each command inherits `{data}`, which proves nothing. */
export const notes = (services: object, env: object, keys: object = {}) =>
  project({
    target: {
      start: [process.execPath, join(import.meta.dirname, 'server.mjs')],
      services,
      env: { PORT: '{port}', UPLOADS: '{data}', DB: '{db}', ...env },
      traffic,
      // Otherwise no forwarder would reach the store of others, and the proof of ownership would meet no test.
      allowOutsideCalls: true,
      ...keys,
    },
    experiments: ['races'],
  });

/** Describes a forwarder to a store of others as the database, and writes to that store during the run. */
export async function expectNoLossBehindForwarder(name: keyof typeof stores): Promise<void> {
  const { port, lostDuring } = await foreignStore(name);
  const keys = { readState: ['db'], traffic: unlimitedTraffic };
  const running = notes({ db: forwarderTo(port) }, { DB: stores[name].url(AT_DB) }, keys).run();

  expect(await lostDuring(running)).toBe(0);
  expect(await running).toMatchObject({
    status: 3,
    said: expect.stringContaining('no folder that this run has made'),
  });
}
