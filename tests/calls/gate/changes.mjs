// In these scenarios, the tests or the code change after a baseline file was written. Some have a known bug without BUG, too.
import { setTimeout as sleep } from 'node:timers/promises';
import { BUG, balanceTable, book, counterTable, ordered, raise, send, sql, TESTS, transaction } from './shared.mjs';

/** The handler of a like never looks up the slug, which differs between runs. BUG loses a like. */
export const slug = {
  tables: ['topics (id serial primary key, slug text unique)', counterTable('likes')],
  routes: {
    async 'POST /topics'({ title }) {
      const [topic] = await sql(
        'insert into topics (slug) values ($1) on conflict do nothing returning slug',
        title.replaceAll(' ', '-'),
      );
      return [topic ? 201 : 409, topic];
    },
    'POST /topics/*/replies/*/like': () => raise('likes'),
  },
  async traffic() {
    const topic = await send('POST /topics', { title: ordered('quiet', 'river', 'stone').join(' ') });
    await send(`POST /topics/${topic.slug}/replies/1/like`);
  },
};

/** Both requests have one path, but only the duplicate of the larger one overdraws. */
export const twoAmounts = {
  tables: [balanceTable('purses')],
  routes: { 'POST /purses/*/spend': ({ cents }, id) => book('purses', id, -cents) },
  async traffic() {
    for (const [id, cents] of ordered([101, 60], [102, 10])) await send(`POST /purses/${id}/spend`, { cents });
  },
};

export const endsEarly = {
  tables: ['gifts (id serial primary key, cents int)'],
  routes: {
    'POST /gifts': async () => [201, (await sql('insert into gifts (cents) values (100) returning id'))[0]],
    'POST /gifts/*/spend': (_, id) => book('gifts', id, -60),
  },
  async traffic() {
    const { id } = await send('POST /gifts');
    if (TESTS === 'short') throw new Error('timed out');
    await send(`POST /gifts/${id}/spend`);
  },
};

const fruits = ['apples', 'pears', 'plums'];

/** These endpoints are too slow for one short run, on any machine. */
export const slowCounters = {
  tables: fruits.map(counterTable),
  routes: Object.fromEntries(fruits.map((name) => [`POST /${name}`, () => sleep(150).then(() => raise(name))])),
  async traffic() {
    for (const name of ordered(...fruits)) await send(`POST /${name}`);
  },
};

/** A fault leaves an article without its tag. Only the list of all articles shows it, with a 200. */
export const untagged = {
  tables: [
    'articles (id serial primary key, title text unique)',
    'tags (article int primary key references articles, name text)',
  ],
  routes: {
    async 'POST /articles'({ title, tag }) {
      const [article] = await sql(
        'insert into articles (title) values ($1) on conflict do nothing returning id',
        title,
      );
      return article ? [201, await sql('insert into tags values ($1, $2)', article.id, tag)] : [409];
    },
    'GET /sport': async () => [
      200,
      await sql(`select title from articles join tags on article = id where name = 'sport'`),
    ],
    'GET /tagged': async () => [200, await sql('select title from articles join tags on article = id')],
    'GET /articles': async () => [200, await sql('select title, name from articles left join tags on article = id')],
  },
  async traffic() {
    await send('POST /articles', { title: 'First', tag: 'news' });
    for (const read of ordered('GET /sport', 'GET /tagged', 'GET /articles')) await send(read);
  },
};

/** Earning always loses updates. With BUG, renaming saves the whole row, and so loses points too. */
export const wholeRow = {
  tables: [`players as select 1 as id, 'ann' as name, 0 as points`],
  routes: {
    async 'POST /earn'() {
      const [{ points }] = await sql('select points from players');
      return [200, await sql('update players set points = $1', points + 10)];
    },
    async 'POST /rename'({ name }) {
      const [{ points }] = await sql('select points from players');
      return [200, await sql(`update players set name = $1 ${BUG ? `, points = ${points}` : ''}`, name)];
    },
  },
  async traffic() {
    await send('POST /earn');
    await send('POST /rename', { name: 'bob' });
  },
};

/** A transfer always has two commits. With BUG, it reports success although the second has failed. */
export const halfDone = {
  tables: [balanceTable('checking'), balanceTable('savings')],
  routes: {
    async 'POST /transfers'() {
      await sql('update checking set cents = cents - 10 where id = 101');
      const credit = sql('update savings set cents = cents + 10 where id = 101');
      await (BUG ? credit.catch(console.log) : credit);
      return [200];
    },
  },
  traffic: () => send('POST /transfers'),
};

/** A watcher can always be added twice. With BUG, it can also be added to a deleted issue. */
export const watchers = {
  tables: ['issues (id serial primary key, title text)', 'watchers (issue_id int, person text)'],
  routes: {
    'POST /issues': async () => [201, (await sql(`insert into issues (title) values ('First') returning id`))[0]],
    'POST /issues/*/watch': (_, id) =>
      transaction(async (query) => {
        const [issue] = await query(`select 1 from issues where id = $1 ${BUG ? '' : 'for share'}`, id);
        if (!issue) return [404];
        const [watcher] = await query('select 1 from watchers where issue_id = $1', id);
        if (!watcher) await query(`insert into watchers values ($1, 'ann')`, id);
        return [200];
      }),
    'DELETE /issues/*': (_, id) =>
      transaction(async (query) => {
        await query('delete from issues where id = $1', id);
        return [200, await query('delete from watchers where issue_id = $1', id)];
      }),
  },
  async traffic() {
    const { id } = await send('POST /issues');
    await send(`POST /issues/${id}/watch`);
    await send(`DELETE /issues/${id}`);
  },
};

/** A refund can always be made twice. With BUG, each one also leaves a session that no read shows. */
export const namedSessions = {
  tables: ['refunds (id serial primary key, cents int)', 'sessions (id serial primary key, person text)'],
  routes: {
    'POST /refunds': () =>
      transaction(async (query) => {
        if ((await query('select 1 from refunds')).length > 0) return [409];
        await query('insert into refunds (cents) values (100)');
        if (BUG) await query(`insert into sessions (person) values ('ann')`);
        return [201];
      }),
  },
  traffic: () => send('POST /refunds'),
};

/** The data is always right, but the loser of a race gets a 500. */
export const undamaged = {
  tables: ['handles (name text primary key)'],
  routes: {
    async 'POST /handles'({ name }) {
      if ((await sql('select 1 from handles where name = $1', name)).length > 0) return [409];
      return [201, await sql('insert into handles values ($1)', name)];
    },
  },
  traffic: () => send('POST /handles', { name: 'ann' }),
};
