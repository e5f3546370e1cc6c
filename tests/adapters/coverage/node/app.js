import { createServer } from 'node:http';
import { Card, generator, hot, later, plain, short, start, waiting } from './changed.js';

const routes = {
  '/nothing': () => 1,
  '/plain': plain,
  '/kinds': () => Promise.all([waiting(), short(), generator().next(), new Card().method()]),
  '/later': () => setTimeout(later, 5),
  '/hot': () => {
    for (let count = 0; count < 300_000;) count = hot(count);
  },
};

start();

export const server = createServer(async (request, response) => {
  await routes[request.url]();
  response.end();
});
