import { randomUUID } from 'node:crypto';
import axios from 'axios';
import axiosRetry from 'axios-retry';
import express from 'express';

const payments = axios.create({ baseURL: process.env.PAYMENTS_URL, timeout: 1000 });
axiosRetry(payments, { retries: 3, retryDelay: axiosRetry.exponentialDelay });

const server = express()
  .use(express.json())
  .post('/orders', async (request, response) => {
    const headers = process.env.FIXED === '1' ? { 'idempotency-key': randomUUID() } : {};
    const { data } = await payments.post('/charges', request.body, { headers });
    response.status(201).location(`/orders/${data.id}`).end();
  })
  .get('/orders/:id', async (request, response) => {
    response.json((await payments.get(`/charges/${request.params.id}`)).data);
  })
  .listen(process.env.PORT, '127.0.0.1');

process.on('SIGTERM', () => server.close(() => process.exit()));
