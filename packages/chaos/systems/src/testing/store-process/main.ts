import { appendFileSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { habitsOf } from '../habits.ts';
import { store } from '../store.ts';

const [port, log = '', seed, kind] = process.argv.slice(2);
const records = readFileSync(log, { encoding: 'utf8', flag: 'a+' }).split('\n').slice(0, -1);
// The forgetful store loses the tail of its log in a crash, as one does that acknowledges from a buffer.
const kept = kind === 'forgetful' ? records.slice(0, -10) : records;
const items = new Map<string, string>(kept.map((record) => JSON.parse(record)));

function set(key: string, value: string): void {
  appendFileSync(log, `${JSON.stringify([key, value])}\n`);
  items.set(key, value);
}

createServer(store(habitsOf(Number(seed)), { get: (key) => items.get(key), set })).listen(Number(port), '127.0.0.1');
