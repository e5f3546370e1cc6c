import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { charge, scratchFolder, simulate } from '../../testing/simulate.ts';
import type { Program, Request } from '../../testing/simulated-application.ts';
import { writesSeen } from './unseen.ts';

async function causeOf(program: Program): Promise<string | undefined> {
  const result = writesSeen.check((await simulate('calls', program)).history);
  return result.verdict === 'pass' ? undefined : result.reason;
}

const lookUp = ({ db, id }: Request) => db.select('cards', id);

test('a request that changes nothing is inconclusive, until the file says that it stores nothing', async () => {
  expect(await causeOf({ spend: lookUp })).toMatch(/changes nothing in sight.*"stores: false"/);
  expect(await causeOf({ spend: lookUp, operation: { stores: false } })).toBeUndefined();
});

test.each([
  ['after the last call', async () => undefined],
  ['before a write through the proxy', charge],
])('a write past the proxies, %s, is inconclusive', async (_, next) => {
  const spend = async (request: Request) => {
    await lookUp(request);
    request.data.rows.set(`lines ${request.value}`, {});
    await next(request);
  };

  expect(await causeOf({ spend })).toContain('changes lines in db without a call');
});

test('a write to SQLite is inconclusive beside a proxied one, and a write to a log file is not', async () => {
  const dataDirectory = scratchFolder();
  const appending = (file: string, text: string): Program => ({
    dataDirectory,
    spend: (request) => charge(request).then(() => void appendFileSync(join(dataDirectory, file), text)),
  });

  expect(await causeOf(appending('ledger', 'SQLite format 3\0'))).toContain('the SQLite file ledger');
  expect(await causeOf(appending('server.log', 'spent\n'))).toBeUndefined();
});

test('a call under TLS is inconclusive, until the file ignores its service', async () => {
  const program: Program = {
    isEncrypted: true,
    spend: (request) => charge(request).then(() => void request.data.encryptedBytes++),
  };

  expect(await causeOf(program)).toMatch(/to provider give no verdict, since .* they are encrypted/);
  expect(await causeOf({ ...program, keys: { ignore: ['provider'] } })).toBeUndefined();
  expect(await causeOf({ ...program, spend: charge })).toBeUndefined();
});

test.each([2, 5])('a write %i s after the response is inconclusive', async (seconds) => {
  const spend = (request: Request) =>
    charge(request).then(() => void request.later(seconds * 1_000, (db) => db.insert('lines')));

  expect(await causeOf({ spend, keys: { restarts: false } })).toContain(
    `"insert lines" comes ${seconds}.0 s after the response`,
  );
});

test('the write of a slow timer is not the late write of a request', async () => {
  let isTicking = false;
  const tick = (request: Request) => request.later(2_000, (db) => db.insert('ticks').finally(() => tick(request)));
  function spend(request: Request) {
    if (!isTicking) tick(request);
    isTicking = true;
    return charge(request);
  }

  expect(await causeOf({ spend, keys: { restarts: false } })).toBeUndefined();
});

test('nor is that of a scheduler, which makes one for each of its jobs in every tick', async () => {
  let isTicking = false;
  const tick = (request: Request) =>
    request.later(5_000, (db) =>
      db
        .insert('ticks')
        .then(() => db.insert('ticks'))
        .finally(() => tick(request)),
    );
  function spend(request: Request) {
    if (!isTicking) tick(request);
    isTicking = true;
    return charge(request);
  }

  expect(await causeOf({ spend, keys: { restarts: false } })).toBeUndefined();
});

test("a late write with the shape of the request's own is inconclusive", async () => {
  const spend = ({ db, later, value }: Request) =>
    db.insert('lines', { value }).then(() => void later(2_000, (job) => job.insert('lines', { value })));

  expect(await causeOf({ spend, keys: { restarts: false } })).toContain(
    '"insert lines" comes 2.0 s after the response',
  );
});
