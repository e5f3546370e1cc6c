import { expect, test } from 'vitest';
import { credentialsOf, excerptOf } from './excerpt.ts';

const SECRET = 'Zq81mmTr7kLw';
const post = (url: string, body = '', headers = {}) => ({ method: 'POST', url, headers, body: Buffer.from(body) });
const response = (status: number, body: string, headers = {}) => ({ status, headers, body: Buffer.from(body) });
const typed = (type: string) => ({ 'content-type': type });

test.each([
  ['POST /a {"n": 1, "user": {"password": "***"}}', post('/a', `{"n": 1,\n "user": {"password": "${SECRET}"}}`)],
  ['POST /a?api_key=***&page=2', post(`/a?api_key=${SECRET}&page=2`)],
  [
    'POST /a n=1&user%5Bpass%5D=***',
    post('/a', `n=1&user%5Bpass%5D=${SECRET}`, typed('application/x-www-form-urlencoded')),
  ],
  [
    'POST /a {"query":"{ in(password: \\"***\\") }"}',
    post('/a', JSON.stringify({ query: `{ in(password: "${SECRET}") }` })),
  ],
  [
    'POST /a (multipart/form-data, 30 bytes)',
    post('/a', `; name="token"\r\n\r\n${SECRET}`, typed('multipart/form-data; boundary=b')),
  ],
  ['POST /sessions/***', post(`/sessions/${SECRET}`, '', { cookie: `theme=dark; sid=${SECRET}` })],
  ['POST /a', post('/a', '', { authorization: `Basic ${btoa(`ann:${SECRET}`)}` })],
  ['302 /home', response(302, '', { location: '/home', 'set-cookie': [`sid=${SECRET}; Path=/`] })],
  ['POST /invitations/***/accept', post(`/invitations/${SECRET}/accept`)],
  ['303 /confirm/***', response(303, '', { location: `/confirm/${SECRET}` })],
  ['POST /a {"name":"pwd","value":"***"}', post('/a', `{"name":"pwd","value":"${SECRET}"}`)],
  ['201 {"access_token":"***"}', response(201, `{"access_token":"${SECRET}"}`)],
])('the excerpt %s hides its credential, and the masker learns it', (excerpt, message) => {
  expect(excerptOf(message)).toBe(excerpt);
  expect(credentialsOf(message)).toContain(SECRET);
});

test('an excerpt quotes no page, no text without names, and no long token', () => {
  expect(excerptOf(response(403, `<title>Forbidden</title>${SECRET}`, typed('text/html')))).toBe('403 Forbidden');
  expect(excerptOf(post('/vault', SECRET))).toBe('POST /vault (text/plain, 12 bytes)');
  expect(excerptOf(post(`/reset/${SECRET}${SECRET}`))).toBe('POST /reset/***');
  expect(excerptOf(post('/a', `["${SECRET}${SECRET}"]`))).toBe('POST /a ["Zq81…"]');
  expect(excerptOf(post('/a', JSON.stringify(Array(100_000).fill(1))))).toHaveLength(161);
});

test.each(['/forgot-password', '/password/reset', '/posts/the-10-best-tips-for-a-long-trip'])(
  'the route %s stays whole',
  (path) => {
    expect(excerptOf(post(path, '{"password":"password","again":"password"}'))).toBe(
      `POST ${path} {"password":"***","again":"***"}`,
    );
  },
);
