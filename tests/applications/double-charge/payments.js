import { randomUUID } from 'node:crypto';
import { appendFileSync, readFileSync } from 'node:fs';
import express from 'express';

const [port, file] = process.argv.slice(2);
const lines = readFileSync(file, { encoding: 'utf8', flag: 'a+' }).split('\n');
const charges = lines.filter(Boolean).map((line) => JSON.parse(line));
const find = (id) => charges.find((charge) => charge.id === id);

express()
  .use(express.json())
  .post('/charges', (request, response) => {
    const charge = { id: request.get('idempotency-key') ?? randomUUID(), item: String(request.body.item) };
    if (!find(charge.id)) {
      appendFileSync(file, `${JSON.stringify(charge)}\n`);
      charges.push(charge);
    }
    response.json(charge);
  })
  .get('/charges', ({ query }, response) =>
    response.json({ charges: charges.filter(({ item }) => item === query.item) }),
  )
  .get('/charges/:id', ({ params }, response) => response.status(find(params.id) ? 200 : 404).json(find(params.id)))
  .listen(port, '127.0.0.1');
