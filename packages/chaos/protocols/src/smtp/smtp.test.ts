import { expect, test } from 'vitest';
import { bytesCompliance, play, sides, tlsRecord } from '../compliance/bytes.ts';

const ok = '250 ok\r\n';
const hello = ['', '220-mock\r\n220 ready\r\n', 'EHLO shop\r\n', '250-mock\r\n250-STARTTLS\r\n250 CHUNKING\r\n'];
const envelope = 'MAIL FROM:<shop@a.test>\r\nRCPT TO:<ann@b.test>\r\n';
const mail = (content: string, last = ok) => [
  `${envelope}DATA\r\n`,
  `${ok}${ok}354 go\r\n`,
  `${content}\r\n.\r\n`,
  last,
];

function callsOf(turns: readonly string[], size = 7) {
  const { tap, seen } = play([...hello, ...turns], [size]);
  const { ended, open } = tap.read();
  expect([seen, open]).toEqual([sides([...hello, ...turns]), []]);
  return ended.slice(1);
}

bytesCompliance({
  turns: [...hello, `${envelope}BDAT 6\r\nQUIT\r\nBDAT 3 LAST\r\n.\r\n`, ok.repeat(4)],
  shapes: ['EHLO', 'MAIL'],
  failure: ['', '451 4.3.0'],
});

test.each([
  ['subject: Your\r\n order\r\nTo: x', 'Your order'],
  ['Subject: =?UTF-8?B?R3LDvA==?=\r\n =?iso-8859-1?q?=DFe_an?= Ann', 'Grüße an Ann'],
  ['Subject: =?none?q?a?=', '=?none?q?a?='],
  ['X-Subject: a\r\n\r\nSubject: in the body', ''],
])('the subject of %j is %j', (content, subject) => {
  expect(callsOf(mail(content))).toMatchObject([{ isDurable: true, http: { request: JSON.stringify({ subject }) } }]);
});

test('a mail has its accepted recipients, sorted', () => {
  const more = 'RCPT TO:<no@b.test>\r\nrcpt to: <al@b.test> NOTIFY=NEVER\r\nDATA\r\n';
  const turns = [envelope + more, `${ok}${ok}550 no\r\n${ok}354 go\r\n`, '.\r\n', ok];

  expect(callsOf(turns)).toMatchObject([{ http: { target: 'al@b.test, ann@b.test' } }]);
});

test.each([
  ['its sender', [`${envelope}DATA\r\n`, '550 no\r\n503 no\r\n503 no\r\n']],
  ['its recipient', [envelope, `${ok}550 no\r\n`, 'RSET\r\n', ok]],
  ['DATA', [`${envelope}DATA\r\n`, `${ok}550 no\r\n554 no\r\n`]],
  ['its content', mail('spam', '554 no\r\n')],
])('a mail that is rejected at %s has no effect, and the next one counts', (_, turns) => {
  expect(callsOf([...turns, ...mail('fine')]).filter(({ kind }) => kind === 'write')).toMatchObject([
    { outcome: 'error', isDurable: false },
    { outcome: 'ok', isDurable: true },
  ]);
});

test('no call holds a login or a body, and a large body has no commands', () => {
  const login = ['AUTH LOGIN secret\r\n', '334 x\r\n', 'secret\r\n', '235 ok\r\n'];
  const calls = callsOf([...login, ...mail(`\r\n..\r\nQUIT\r\n${'secret'.repeat(500_000)}`)], 65_536);

  expect(calls.map(({ shape }) => shape)).toEqual(['AUTH', 'other', 'MAIL']);
  expect(JSON.stringify(calls)).not.toMatch(/secret/i);
});

test('the server gets no command of a refused pipeline, and the next mail whole', () => {
  const turns = [...hello, `NOOP\r\n${envelope}DATA\r\n`, ok, ...mail('again')];
  const { seen } = play(turns, [3], { action: 'error', shape: 'MAIL' });

  expect(seen[0]).toBe(`EHLO shop\r\nNOOP\r\n${sides(mail('again'))[0]}`);
  expect(seen[1]!.match(/^\d+ /gm)!.join('')).toBe('220 250 250 451 451 451 250 250 354 250 ');
});

test.each([
  ['tls', [...hello, 'STARTTLS\r\n', '220 go\r\n', tlsRecord(23, 30), tlsRecord(23, 40)]],
  ['unknown', ['', '220 files\r\n', 'USER ann\r\n', '230 ok\r\n', 'PWD\r\n', '257 /\r\n']],
])('a connection that turns out to be %s passes in turns', (protocol, turns) => {
  const { tap, log, seen } = play(turns, [100], { action: 'cut', shape: 'MAIL' });

  expect([seen, log.totals.protocol, tap.read().ended.at(-1)]).toMatchObject([sides(turns), protocol, { protocol }]);
});

test('a greeting of MySQL whose length is the digit 2 is no SMTP', () => {
  expect(play(['', '2\0\0\0\n8.4.0\0'], [100]).log.totals.protocol).toBe('mysql');
});
