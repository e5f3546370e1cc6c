// Webhooks and jobs.
import { setTimeout as sleep } from 'node:timers/promises';
import { BUG, balanceTable, send, sql, transaction } from './shared.mjs';

/** With BUG a top-up counts each time. Both keep a row for each delivery. */
export const topUp = {
  tables: [balanceTable('wallets'), 'seen (id text primary key)', 'webhook_calls (id serial primary key, event text)'],
  routes: {
    'POST /hooks/bank': ({ id: event }) =>
      transaction(async (query) => {
        await query('insert into webhook_calls (event) values ($1)', event);
        const fresh = await query('insert into seen values ($1) on conflict do nothing returning id', event);
        if (BUG || fresh.length > 0) await query('update wallets set cents = cents + 5 where id = 101');
        return [200];
      }),
  },
  traffic: () => send('POST /hooks/bank', { id: 'first' }),
};

/** Each event only sets a state. With BUG an old one replaces a newer one. */
export const parcel = {
  tables: [`parcels as select 1 as id, 'packed' as place, 0 as step`],
  routes: {
    async 'POST /hooks/carrier'({ place, step }) {
      await sql(`update parcels set place = $1, step = $2 ${BUG ? '' : 'where step < $2'}`, place, step);
      return [200];
    },
  },
  async traffic() {
    await send('POST /hooks/carrier', { id: 'e1', place: 'depot', step: 1 });
    await send('POST /hooks/carrier', { id: 'e2', place: 'door', step: 2 });
  },
};

const endExport = (id, state) => sql(`update exports set state = $2 where id = $1 and state = 'running'`, id, state);

/** The server runs the job itself, and marks it as failed after an error. With BUG no sweep ends it after a kill. */
export const slowExport = {
  tables: ['exports (id serial primary key, state text, began timestamptz default now())'],
  routes: {
    async 'POST /exports'() {
      const [{ id }] = await sql(`insert into exports (state) values ('running') returning id`);
      sleep(500)
        .then(() => endExport(id, 'ready'))
        .catch(() => endExport(id, 'failed'))
        .catch(console.log);
      return [202, { id }];
    },
    async 'GET /exports/*'(_, id) {
      const [row] = await sql('select id, state from exports where id = $1', id);
      return [row ? 200 : 404, row];
    },
  },
  tick:
    !BUG &&
    (() => sql(`update exports set state = 'failed' where state = 'running' and began < now() - interval '2s'`)),
  async traffic() {
    const { id } = await send('POST /exports');
    while ((await send(`GET /exports/${id}`)).state !== 'ready') await sleep(50);
  },
};

async function renew(id) {
  await sleep(30);
  if ((await sql(`select from licences where id = $1 and state = 'valid'`, id)).length === 0) return;
  await fetch(`${process.env.MAIL_URL}/renew`, { method: 'POST' });
  await sql(`update licences set state = 'valid', term = 'long' where id = $1 ${BUG ? '' : `and state = 'valid'`}`, id);
}

/** With BUG the job of a new licence undoes its revocation. */
export const renewal = {
  tables: ['licences (id serial primary key, state text, term text)'],
  routes: {
    async 'POST /licences'() {
      const [row] = await sql(`insert into licences (state, term) values ('valid', 'short') returning id`);
      renew(row.id).catch(console.log);
      return [201, row];
    },
    'POST /licences/*/revoke': (_, id) =>
      sql(`update licences set state = 'revoked' where id = $1`, id).then(() => [200]),
  },
  traffic: async () => send(`POST /licences/${(await send('POST /licences')).id}/revoke`),
};
