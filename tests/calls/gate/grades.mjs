// These scenarios lie near the border between a failure and a warning.
import { BUG, counterTable, ordered, send, sql, transaction } from './shared.mjs';

/** A post without its author breaks the list of all posts, unless the list hides it. */
function postsWith({ isAtomic, hidesOrphans }) {
  async function list(author = null) {
    const posts = await sql('select * from posts where $1::text is null or author = $1 order by id', author);
    const shown = posts.filter((post) => post.author !== null || !hidesOrphans);
    return [200, shown.map((post) => ({ title: post.title, author: post.author.toUpperCase() }))];
  }
  async function create(query, { title, author }) {
    const [post] = await query('insert into posts (title) values ($1) on conflict do nothing returning id', title);
    return post ? [201, await query('update posts set author = $2 where id = $1', post.id, author)] : [409];
  }
  return {
    tables: ['posts (id serial primary key, title text unique, author text)'],
    routes: {
      'POST /posts': (post) => (isAtomic ? transaction((query) => create(query, post)) : create(sql, post)),
      'GET /feed': () => list('bob'),
      'GET /posts': ({ author }) => list(author),
    },
    async traffic() {
      await send('POST /posts', { title: 'First', author: 'ann' });
      for (const read of ordered('GET /feed', 'GET /posts?author=ann', 'GET /posts')) await send(read);
    },
  };
}
export const orphan = postsWith({ isAtomic: !BUG, hidesOrphans: false });
export const hiddenOrphan = postsWith({ isAtomic: false, hidesOrphans: !BUG });

/** A member who leaves twice at once gets 200 twice, and the data is right. BUG also frees the seat twice. */
const leavingBy = (line, members, clubs) => ({
  tables: [`${clubs} as select 1 as id, 5 as free`, `${members} as select 1 as id, 'ann' as name`],
  routes: {
    [line]: () =>
      transaction(async (query) => {
        if ((await query(`select 1 from ${members}`)).length === 0) return [400];
        const gone = await query(`delete from ${members} returning name`);
        if (BUG || gone.length > 0) await query(`update ${clubs} set free = free + 1`);
        return [200];
      }),
  },
  traffic: () => send(line),
});
export const leaveTwice = leavingBy('POST /leave', 'members', 'clubs');
export const deleteTwice = leavingBy('DELETE /booking', 'bookings', 'flights');

/** With BUG, one ticket admits two people, and its row looks as after one. */
export const ticket = {
  tables: ['tickets as select 1 as id, false as used'],
  routes: {
    async 'POST /admit'() {
      if ((await sql('select used from tickets'))[0].used) return [409];
      const rows = await sql(`update tickets set used = true ${BUG ? '' : 'where not used'} returning id`);
      return [rows.length > 0 ? 200 : 409];
    },
  },
  traffic: () => send('POST /admit'),
};

/** The response never tells whether a mail went out. BUG also mails a code that could not be stored. */
export const mail = {
  tables: ['resets (id serial primary key, email text)'],
  routes: {
    async 'POST /forgot'({ email }) {
      const stored = sql('insert into resets (email) values ($1)', email);
      await (BUG ? stored.catch(console.log) : stored);
      const body = JSON.stringify({ to: email });
      await fetch(`${process.env.MAIL_URL}/mails`, { method: 'POST', body }).catch(console.log);
      return [200];
    },
  },
  traffic: () => send('POST /forgot', { email: 'ann@example.com' }),
};

/** A lost audit line is intended. Only a page at the end of the traffic lists it. */
export const audit = {
  tables: [
    'notes (id serial primary key, body text)',
    'audit_log (id serial primary key, line text)',
    counterTable('visits'),
  ],
  routes: {
    async 'POST /notes'({ body }) {
      await sql('insert into notes (body) values ($1)', body);
      await sql(`insert into audit_log (line) values ('a note was added')`).catch(console.log);
      return [201];
    },
    'GET /notes': async () => [200, await sql('select body from notes order by id')],
    'GET /notes/count': async () => [200, await sql('select count(*) from notes')],
    'POST /admin/visits': async () => [200, await sql('update visits set total = total + 1')],
    'GET /admin/audit': async () => [200, await sql('select line from audit_log order by id')],
  },
  async traffic() {
    await send('POST /notes', { body: 'First' });
    for (const line of ['GET /notes', 'GET /notes/count', 'POST /admin/visits', 'GET /admin/audit']) await send(line);
  },
};

/** A job is claimed for an hour, done, and then deleted. BUG deletes it first, so a fault loses it. */
export const runJobs = {
  tables: ['job (id serial primary key, page text, claimed_until timestamptz)', 'rendered (page text primary key)'],
  routes: {
    'POST /renderings': async ({ page }) => [202, await sql('insert into job (page) values ($1)', page)],
    async 'POST /run-jobs'() {
      const claim = `update job set claimed_until = now() + '1 hour' where coalesce(claimed_until < now(), true)`;
      const jobs = await sql(`${BUG ? 'delete from job' : claim} returning *`);
      for (const { id, page } of jobs) {
        await sql('insert into rendered values ($1) on conflict do nothing', page);
        if (!BUG) await sql('delete from job where id = $1', id);
      }
      return [200, { done: jobs.length }];
    },
  },
  async traffic() {
    await send('POST /renderings', { page: 'home' });
    await send('POST /run-jobs');
  },
};

/** A page's links are derived after its commit. If that fails, a job is queued; BUG queues none. */
export const fallbackJob = {
  tables: [
    'pages (id serial primary key, link text)',
    'page_links (page int primary key, target text)',
    'repair_job (id serial primary key, page int)',
  ],
  routes: {
    async 'POST /pages'({ link }) {
      const [page] = await sql('insert into pages (link) values ($1) returning id', link);
      const queue = () => BUG || sql('insert into repair_job (page) values ($1)', page.id);
      await sql('insert into page_links values ($1, $2)', page.id, link).catch(queue);
      return [201, page];
    },
  },
  traffic: () => send('POST /pages', { link: 'home' }),
};

const uploaders = { photos: 'ann', songs: 'bob', videos: 'cy' };
const uploadTo =
  (table) =>
  async ({ person }) => {
    const [profile] = await sql('select 1 from profiles where person = $1', person);
    if (!profile) await sql('insert into profiles (person) values ($1)', person);
    return [201, await sql(`insert into ${table} (person) values ($1)`, person)];
  };

/** Each endpoint makes a missing profile, and two requests at once make two. */
export const lazyRow = {
  tables: ['profiles', ...Object.keys(uploaders)].map((table) => `${table} (id serial primary key, person text)`),
  routes: Object.fromEntries(Object.keys(uploaders).map((table) => [`POST /${table}`, uploadTo(table)])),
  async traffic() {
    for (const [table, person] of Object.entries(uploaders)) await send(`POST /${table}`, { person });
  },
};
