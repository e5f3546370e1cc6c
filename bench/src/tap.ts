import { setTimeout as sleep } from 'node:timers/promises';
import { tappedLink } from '@qflow/environments/testing';
import pg from 'pg';
import { host, startPostgres } from '../../packages/chaos/protocols/dist/testing/servers.js';
import { type Figure, quantile } from './figure.ts';

const queries = 5_000;
const readEveryMs = 3;
const columns = Array.from({ length: 40 }, (_, index) => `"cards"."cents" AS "cents_${index}"`);
const statements = {
  'a short query': () => ({ text: 'SELECT cents FROM cards WHERE id = $1', values: [1] }),
  'a query of 40 columns with a new literal': (turn: number) => ({
    text: `SELECT ${columns.join(', ')} FROM "cards" WHERE "cards"."id" <= ${turn}`,
  }),
};

/** The time that a recording proxy adds to a query of PostgreSQL, while the tap is being read. */
export async function tap(): Promise<Figure[]> {
  const server = await startPostgres();
  const link = await tappedLink(server.port);
  const clients = [server, link].map(({ port }) => new pg.Client({ host, port, user: 'postgres' }));
  let isDone = false;
  const reading = (async () => {
    for (; !isDone; await sleep(readEveryMs)) await link.tap.read();
  })();
  try {
    for (const client of clients) await client.connect();
    await clients[0]!.query('CREATE TABLE cards AS SELECT 1 AS id, 100 AS cents');
    const figures: Figure[] = [];
    for (const [name, sql] of Object.entries(statements)) figures.push(await added(clients, name, sql));
    return figures;
  } finally {
    isDone = true;
    await Promise.allSettled([reading, ...clients.map((client) => client.end())]);
    await Promise.all([link.links.close(), server.stop()]);
  }
}

/** The two connections take turns, so both meet the same load. */
async function added(
  clients: readonly pg.Client[],
  name: string,
  sql: (turn: number) => pg.QueryConfig,
): Promise<Figure> {
  const timesMs = clients.map((): number[] => []);
  for (let turn = 0; turn < 2 * queries; turn += 1) {
    const startMs = performance.now();
    await clients[turn % 2]!.query(sql(turn));
    timesMs[turn % 2]!.push(performance.now() - startMs);
  }
  const [directMs, tappedMs] = timesMs.map((all) => quantile(all, 0.5)) as [number, number];
  return {
    what: `added to ${name} (p50)`,
    measured: tappedMs - directMs,
    unit: 'ms',
    reach: { bound: 0.3, side: 'at most' },
    samples: queries,
    note: `direct ${directMs.toFixed(3)} ms, recorded ${tappedMs.toFixed(3)} ms`,
  };
}
