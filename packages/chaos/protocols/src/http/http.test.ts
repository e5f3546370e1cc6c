import { expect, test } from 'vitest';
import { bytesCompliance, play } from '../compliance/bytes.ts';

bytesCompliance({
  turns: [
    'GET /a/1 HTTP/1.1\r\n\r\n',
    'HTTP/1.1 204 No Content\r\n\r\n',
    'POST /b HTTP/1.1\r\nContent-Length: 2\r\n\r\n{}',
    'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\n\r\n',
  ],
  shapes: ['GET /a/#', 'POST /b'],
  failure: ['', '503 Service Unavailable'],
});

test.each([
  ['Idempotency-Key', 'k'],
  ['Repeatability-Request-ID', 'k'],
  ['X-Request-ID', null],
])('a request with the header %s has the idempotency key %j', (header, idempotencyKey) => {
  const { tap } = play([`POST /charges HTTP/1.1\r\n${header}: k\r\n\r\n`], [100]);

  expect(tap.read().open).toMatchObject([{ http: { idempotencyKey } }]);
});
