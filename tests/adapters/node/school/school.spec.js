import { beforeEach, test } from 'node:test';
import { listPolls, openPoll } from './actions.js';
import { lendBook, takeSeat } from './courses.js';
import { pool } from './db.js';

beforeEach(() =>
  pool.query(`drop table if exists schools, seats, polls, books;
    create table schools (id int primary key);
    create table seats (id serial primary key);
    create table polls (id serial primary key);
    create table books (id int primary key, free int);
    insert into schools values (1);
    insert into books values (1, 500)`),
);

test('takes a seat', async () => {
  await takeSeat();
});

// No function that only adds a row before another entry is guessed.
test('opens a poll, and lends a book', async () => {
  await openPoll();
  await listPolls();
  await lendBook();
});
