import { expect, test } from 'vitest';
import { ExpectedOrigin, withPlainCookies, withSecureOrigin } from './plain-client.ts';

const host = 'localhost:8888';

test('the origin of the proxy becomes that of HTTPS', () => {
  expect(withSecureOrigin({ host, origin: `http://${host}`, referer: `http://${host}/a?b=http://c` })).toEqual({
    host,
    origin: `https://${host}`,
    referer: `https://${host}/a?b=http://c`,
  });
});

test.each(['http://other.invalid', `http://${host}1`, 'null', undefined])('the origin %s stays', (origin) => {
  expect(withSecureOrigin({ host, origin })).toEqual({ host, origin });
});

test.each([
  [[201, 403], 0, 'http'],
  [[403, 201, 403], 1, 'https'],
  [[403, 403, 201], 1, 'http'],
])('a server that may know the proxy responds with %j: after %i retries it gets %s', (statuses, retries, scheme) => {
  const [expected, headers] = [new ExpectedOrigin(true), { host, origin: `http://${host}` }];

  expect(statuses.filter((status) => expected.needsRetry(headers, status))).toHaveLength(retries);
  expect(expected.headersFor(headers).origin).toBe(`${scheme}://${host}`);
});

test('each Secure cookie gets a plain copy, after all originals', () => {
  const cookies = ['__Host-a=1; Secure; Path=/', 'secure=secure; Path=/secure', 'b=; Max-Age=0;secure'];

  expect(withPlainCookies({ 'set-cookie': cookies })).toEqual({
    'set-cookie': [...cookies, '__Host-a=1; Path=/', 'b=; Max-Age=0'],
  });
});
