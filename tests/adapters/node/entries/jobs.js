import { Queue, Worker } from 'bullmq';
import { order } from './shop.js';

export const processOrder = ({ data }) => order(data.id, data.count);

export function startQueue() {
  const connection = { url: process.env.REDIS_URL };
  return { queue: new Queue('orders', { connection }), worker: new Worker('orders', processOrder, { connection }) };
}
