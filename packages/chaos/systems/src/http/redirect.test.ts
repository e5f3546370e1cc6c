import { expect, test } from 'vitest';
import { redirectOf } from './redirect.ts';

const nodes = [
  { name: 'n1', signs: ['n1', '8081'] },
  { name: 'n2', signs: ['n2', '8082'] },
];
const write = { method: 'PUT', path: '/a', body: { type: 'text/plain', text: 'v1' } };
const from = (status: number, location?: string) => ({
  answer: { came: 'answer', status, reason: '', text: '', ...(location === undefined ? {} : { location }) } as const,
  node: 'n1',
});

test('a follower may hand a write on to the leader', () => {
  const redirect = redirectOf(from(307, 'http://127.0.0.1:8082/a?again=1'), write, nodes);

  expect(redirect).toEqual({ to: 'n2', request: { ...write, path: '/a?again=1' } });
});

test('a path alone stays at the node', () => {
  expect(redirectOf(from(301, '/a/'), { method: 'GET', path: '/a' }, nodes)).toMatchObject({ to: 'n1' });
});

test.each([
  ['a write that may have been done', 303, '/a', write],
  ['somebody who is no node', 307, 'http://127.0.0.1:9000/a', write],
  ['an answer that leads nowhere', 307, undefined, write],
  ['what is no address', 302, 'http://[', { method: 'GET', path: '/a' }],
])('%s is not followed', (_, status, location, asked) => {
  expect(redirectOf(from(status, location), asked, nodes)).toBeNull();
});
