// The baseline files of 0.5.0 lack the bugs of these scenarios. Each is sound without BUG.
import { BUG, counterTable, raise, send, sql } from './shared.mjs';

const ping = (_, id) => sql('update monitors set pings = pings + 1 where id = $1', id).then(() => [200]);

/** With BUG a label undoes a ping. The GET is the nearest read of the label. */
export const writingRead = {
  tables: [`monitors as select 101 as id, 0 as pings, '' as label`],
  routes: {
    'POST /monitors/*/ping': ping,
    'GET /monitors/*/ping': ping,
    async 'POST /monitors/*/label'({ label }, id) {
      const [{ pings }] = await sql('select pings from monitors where id = $1', id);
      await sql(`update monitors set label = $2, pings = ${BUG ? pings : 'pings'} where id = $1`, id, label);
      return [200];
    },
  },
  async traffic() {
    await send('POST /monitors/101/ping');
    await send('POST /monitors/101/label', { label: 'backup' });
    await send('GET /monitors/101/ping');
  },
};

/** 0.5.0 took the GET for a read, and both bookings for one path. */
export const namedTables = {
  tables: [...['page_stats', 'class_sessions', 'waiting_stats'].map(counterTable), 'bookings (id serial primary key)'],
  routes: {
    'GET /page': () => raise('page_stats'),
    async 'POST /bookings'({ takesSeat }) {
      await sql('insert into bookings default values');
      return takesSeat ? raise('class_sessions') : [200, await sql('update waiting_stats set total = total + 1')];
    },
  },
  async traffic() {
    await send('GET /page');
    for (const takesSeat of [false, true]) await send('POST /bookings', { takesSeat });
  },
};

let draws = 0;

/** The read shows a count in memory, which no rewind takes back. */
export const rememberingRead = {
  tables: [counterTable('draws')],
  routes: {
    'POST /draws': () => raise('draws').finally(() => draws++),
    'GET /draws': () => sql('select total from draws').then(() => [200, { draws }]),
  },
  async traffic() {
    for (const line of ['POST /draws', 'GET /draws']) await send(line);
  },
};

/** 0.5.0 saw this bug, on a path that has another id now. */
export const renamedPath = {
  tables: [counterTable('likes'), counterTable('activities')],
  routes: {
    'POST /likes': () => sql('update activities set total = total + 1').then(() => raise('likes')),
  },
  traffic: () => send('POST /likes'),
};
