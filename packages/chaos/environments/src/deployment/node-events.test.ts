import { appendFileSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { followEvents } from './node-events.ts';

let directory: string;
let path: string;
let heard: unknown[];
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'node-events-'));
  path = join(directory, 'events.jsonl');
  heard = [];
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

const follow = () =>
  followEvents(path, 'n1', { nodeEvent: ({ event }) => heard.push(event) }, { onEvent() {}, isHonest: () => true });
const write = (...events: number[]) => {
  for (const event of events) {
    appendFileSync(path, `{"time":1,"event":"${event}","value":null}\n`);
  }
};
function turnOver(number: number): void {
  renameSync(path, `${path}.${number}`);
  writeFileSync(path, '');
}

test('events are read as they come, each line once it is whole', () => {
  const events = follow();
  events.read();
  write(1, 2);
  appendFileSync(path, '{"time":1,');
  events.read();
  expect(heard).toEqual(['1', '2']);
  appendFileSync(path, '"event":"3","value":null}\n');
  events.finish();
  expect(heard).toEqual(['1', '2', '3']);
});

test('no event is lost where the file turns over, once or several times between two looks', () => {
  const events = follow();
  write(1);
  events.read();
  write(2);
  turnOver(1);
  write(3);
  events.read();
  write(4);
  for (const number of [9, 10, 11]) {
    turnOver(number);
    write(number);
  }
  events.read();
  write(12);
  events.finish();
  expect(heard).toEqual(['1', '2', '3', '4', '9', '10', '11', '12']);
});

test('where the file that was read is gone, reading goes on with the oldest that is there', () => {
  const events = follow();
  write(1);
  events.read();
  turnOver(1);
  write(2);
  turnOver(2);
  write(3);
  rmSync(`${path}.1`);
  events.finish();
  expect(heard).toEqual(['1', '2', '3']);
});
