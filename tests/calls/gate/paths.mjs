// In these scenarios, a method and a URL do not tell the effect of a request. Each is sound without BUG.
import { BUG, balanceTable, book, counterTable, lock, raise, send, sql, TESTS, transaction } from './shared.mjs';

/** The first item opens a cart. With BUG, two later ones lose a part of its total. */
export const cart = {
  tables: [
    'carts (id serial primary key, total int default 0)',
    'lines (id serial primary key, cart int references carts, cents int)',
  ],
  routes: {
    'POST /cart/items': ({ id, cents }) =>
      transaction(async (query) => {
        id ??= (await query('insert into carts default values returning id'))[0].id;
        const [{ total }] = await query(`select total from carts where id = $1 ${lock}`, id);
        await query('insert into lines (cart, cents) values ($1, $2)', id, cents);
        await query('update carts set total = $2 where id = $1', id, total + cents);
        return [200, { id, total: total + cents }];
      }),
  },
  async traffic() {
    const { id } = await send('POST /cart/items', { cents: 500 });
    if (TESTS !== 'short') await send('POST /cart/items', { id, cents: 100 });
  },
};

/** As `cart`, but all items send equal statements. */
export const upsert = {
  tables: ['baskets (owner text primary key, total int default 0)'],
  routes: {
    'POST /basket/items': ({ owner, cents }) =>
      transaction(async (query) => {
        await query('insert into baskets (owner) values ($1) on conflict do nothing', owner);
        const [{ total }] = await query(`select total from baskets where owner = $1 ${lock}`, owner);
        await query('update baskets set total = $2 where owner = $1', owner, total + cents);
        return [200];
      }),
  },
  async traffic() {
    for (const cents of [500, 100]) await send('POST /basket/items', { owner: 'ann', cents });
  },
};

export const equalStatements = {
  tables: [balanceTable('tills')],
  routes: { 'POST /till': ({ id, isPayout }) => book('tills', id, isPayout ? -60 : 5) },
  async traffic() {
    await send('POST /till', { id: 101, isPayout: false });
    await send('POST /till', { id: 102, isPayout: true });
  },
};

let rates;

/** Only the first request of a process reads the rates. */
export const coldCache = {
  tables: ['rates as select 1 as id, 3 as factor', 'quotes (id serial primary key, cents int)'],
  routes: {
    async 'POST /quotes'({ cents }) {
      rates ??= await sql('select factor from rates');
      return [201, await sql('insert into quotes (cents) values ($1)', cents * rates[0].factor)];
    },
  },
  async traffic() {
    for (const cents of [10, 20]) await send('POST /quotes', { cents });
  },
};

export const formAction = {
  tables: ['wallets (id serial primary key, cents int)', 'owners (wallet int primary key, name text)'],
  routes: {
    'POST /api'({ action, id, cents, owner }) {
      if (action === 'spend') return book('wallets', id, -cents);
      return transaction(async (query) => {
        const [wallet] = await query('insert into wallets (cents) values (100) returning id');
        await query('insert into owners values ($1, $2)', wallet.id, owner);
        return [200, wallet];
      });
    },
  },
  async traffic() {
    const { id } = await send('POST /api', 'action=open&owner=ann');
    await send('POST /api', `action=spend&id=${id}&cents=60`);
  },
};

const amounts = { recharge: 5, spend: -60 };
const actionsAfter = (separator, table) => ({
  tables: [balanceTable(table)],
  routes: {
    [`POST /${table}/*:*`]: (_, id, action) => book(table, id, amounts[action]),
    [`POST /${table}/*`]: ({ action }, id) => book(table, id, amounts[action]),
  },
  async traffic() {
    await send(`POST /${table}/101${separator}recharge`);
    await send(`POST /${table}/102${separator}spend`);
  },
});
export const colonAction = actionsAfter(':', 'cards');
export const queryAction = actionsAfter('?action=', 'vouchers');

/** A link from a mail opens one session, or two with BUG. */
export const magicLink = {
  tables: [
    'links (id serial primary key, email text)',
    'sessions (id serial primary key, email text, hits int default 0)',
  ],
  routes: {
    'POST /links': async ({ email }) => [
      201,
      (await sql('insert into links (email) values ($1) returning id', email))[0],
    ],
    async 'GET /links/*/open'(_, id) {
      const [link] = await sql('select email from links where id = $1', id);
      const deleted = await sql('delete from links where id = $1 returning id', id);
      if (BUG ? !link : deleted.length === 0) return [410];
      return [200, await sql('insert into sessions (email) values ($1)', link.email)];
    },
  },
  async traffic() {
    const { id } = await send('POST /links', { email: 'ann@example.com' });
    await send(`GET /links/${id}/open`);
  },
};

const pages = ['GET /home', 'GET /inbox', 'GET /profile'];
async function countHit() {
  const [session] = await sql('select * from sessions order by id');
  if (!session) return [401];
  await sql('update sessions set hits = $2 where id = $1', session.id, session.hits + 1);
  return [200, { email: session.email }];
}

/** Follows `magicLink`. Each page counts a hit in the session, without a lock. */
export const hitCounter = {
  tables: [],
  routes: Object.fromEntries(pages.map((page) => [page, countHit])),
  async traffic() {
    for (const page of pages) await send(page);
  },
};

const openOrders = new Map();

/** The server reads a visitor's open order only once after its start. BUG charges twice. */
export const sessionCache = {
  tables: [
    'orders (id serial primary key, visitor text, paid bool default false)',
    'charges (id serial primary key, order_id int references orders)',
  ],
  routes: {
    'POST /orders': async ({ visitor }) => [201, await sql('insert into orders (visitor) values ($1)', visitor)],
    'POST /pay': ({ visitor }) =>
      transaction(async (query) => {
        if (!openOrders.has(visitor)) {
          const [open] = await query('select id from orders where visitor = $1 and not paid', visitor);
          openOrders.set(visitor, open?.id);
        }
        const [order] = await query(
          `select id from orders where id = $1 and not paid ${lock}`,
          openOrders.get(visitor),
        );
        if (!order) return [409];
        await query('insert into charges (order_id) values ($1)', order.id);
        await query('update orders set paid = true where id = $1', order.id);
        openOrders.set(visitor, null);
        return [200];
      }),
  },
  async traffic() {
    for (const line of ['POST /orders', 'POST /pay']) await send(line, { visitor: 'ann' });
  },
};

/** 0.4.0 named these endpoints `POST /poll`, `POST /rpc [stars]` and `POST /rpc [forks]`. */
export const renamed = {
  tables: [`${counterTable('polls')}, false as pinned`, counterTable('stars'), counterTable('forks')],
  routes: {
    'POST /poll': async ({ action }) =>
      action === 'vote' ? raise('polls') : [200, await sql('update polls set pinned = true')],
    'POST /rpc': ({ isStar }) => raise(isStar ? 'stars' : 'forks'),
  },
  async traffic() {
    for (const action of ['vote', 'pin']) await send('POST /poll', `action=${action}`);
    for (const isStar of [true, false]) await send('POST /rpc', { isStar });
  },
};
