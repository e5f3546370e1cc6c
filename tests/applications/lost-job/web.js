import fastify from 'fastify';
import Redis from 'ioredis';
import { findNote, insertNote, log, pool } from '../notes.js';

pool.on('error', log);
const queue = new Redis(process.env.REDIS_URL, { commandTimeout: 1000 }).on('error', log);

const app = fastify();
app.post('/notes', async (request) => {
  const note = await insertNote(request.body.text);
  await queue.lpush('jobs', note.id);
  return note;
});
app.get('/notes/:id', async (request, reply) => (await findNote(request.params.id)) ?? reply.code(404).send());
await app.listen({ port: process.env.PORT, host: '127.0.0.1' });

process.on('SIGTERM', () => app.close().then(() => process.exit()));
