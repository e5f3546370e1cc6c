import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { catalogues } from '../plugins/catalogues.ts';
import { resolveRequest } from '../request/request.ts';
import { acceptancesOf } from './accept.ts';

const workingDirectory = mkdtempSync(join(tmpdir(), 'accept-'));
afterAll(() => rmSync(workingDirectory, { recursive: true }));

function requestWith(entries: string) {
  const target = `target: { start: 'node web.js {port}', write: 'POST / {value}', read: 'GET /{write.id}' }`;
  writeFileSync(join(workingDirectory, 'chaos.yaml'), `${target}\naccept: ${entries}\n`);
  return resolveRequest([], { config: 'chaos.yaml' }, { environment: {}, workingDirectory }, catalogues());
}

test('an entry that has expired stands in the audit record, and accepts nothing', async () => {
  const { rules, accept } = await requestWith(
    '[{ check: drains, why: known, in: app, until: 2999-01-01 }, { check: lives, why: old, until: 2020-01-01 }]',
  );

  expect(rules.accept).toEqual([{ check: 'drains', why: 'known', in: ['app'] }]);
  expect(accept).toMatchObject([{ until: '2999-01-01' }, { check: 'lives', isExpired: true }]);
});

test('an entry lasts to the end of its day', () => {
  const isExpiredAt = (time: string) =>
    acceptancesOf([{ check: 'a', why: 'b', until: '2027-03-31' }], new Date(time))[0]!.isExpired;

  expect(['2027-03-31T23:59:59Z', '2027-04-01T00:00:00Z'].map(isExpiredAt)).toEqual([undefined, true]);
});

test.each([
  ['[{ check: drain, why: known }]', /chaos.yaml:2:\d+: accept.0: there is no check "drain".*"drains"/],
  ['[{ check: drains, why: known, in: [app/server-stoped] }]', /no experiment or suite .*"app\/server-stopped"/],
  ['[{ check: drains }]', /accept.0.why: must say why/],
  ['[{ check: drains, why: known, until: 2027-02-30 }]', /accept.0.until: must be a date/],
  ['[drains]', /must be a list of entries such as/],
  ['{ check: drains, why: known }', /must be a list of entries such as/],
])('accept: %s is refused with its place', async (entries, message) => {
  await expect(requestWith(entries)).rejects.toThrow(message);
});
