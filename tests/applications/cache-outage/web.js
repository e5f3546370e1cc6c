import fastify from 'fastify';
import Redis from 'ioredis';
import { findNote, insertNote, isFixed, log, pool } from '../notes.js';

pool.on('error', log);
const cache = new Redis(process.env.REDIS_URL, isFixed ? { commandTimeout: 100 } : {}).on('error', log);

const app = fastify();
app.post('/notes', (request) => insertNote(request.body.text));
app.get('/notes/:id', async ({ params: { id } }, reply) => {
  const cached = await cache.get(id).catch(log);
  if (cached) return JSON.parse(cached);
  const note = await findNote(id);
  if (!note) return reply.code(404).send();
  cache.set(id, JSON.stringify(note), 'EX', 60).catch(log);
  return note;
});
await app.listen({ port: process.env.PORT, host: '127.0.0.1' });

process.on('SIGTERM', () => app.close().then(() => process.exit()));
