import express from 'express';
import { findNote, insertNote, isFixed, log, pool } from '../notes.js';

if (isFixed) pool.on('error', log);

const server = express()
  .use(express.json())
  .post('/notes', async (request, response) => response.status(201).json(await insertNote(request.body.text)))
  .get('/notes/:id', async (request, response) => {
    const note = await findNote(request.params.id);
    response.status(note ? 200 : 404).json(note);
  })
  .listen(process.env.PORT, '127.0.0.1');

process.on('SIGTERM', () => server.close(() => process.exit()));
