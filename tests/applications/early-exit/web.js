import { json } from 'node:stream/consumers';
import Koa from 'koa';
import { findNote, insertNote, isFixed, log, pool } from '../notes.js';

pool.on('error', log);

const server = new Koa()
  .use(async (context) => {
    const [, id] = /^\/notes\/(\d+)$/.exec(context.path) ?? [];
    const note =
      context.method === 'POST' ? await insertNote((await json(context.req)).text) : id && (await findNote(id));
    if (note) context.body = note;
  })
  .listen(process.env.PORT, '127.0.0.1');

process.on('SIGTERM', () => {
  server.close(() => process.exit());
  if (!isFixed) process.exit();
});
