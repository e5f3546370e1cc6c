import { expect, test, vi } from 'vitest';
import type { Exchange } from './exchange.ts';
import { type Credentials, Session } from './session.ts';

const login = { method: 'POST', path: '/session' };
const response: Exchange = {
  came: 'answer',
  status: 200,
  reason: 'OK',
  text: '{"auth": {"token": "t0ken"}}',
  cookies: ['sid=c00kie; HttpOnly'],
};

test('clients share one login until its credentials are rejected, and these become secrets', async () => {
  const secrets = new Set<string>();
  const session = new Session(login, ['login.auth.token'], secrets);
  const send = vi.fn(async () => response);

  const [first] = await Promise.all([session.credentials(send), session.credentials(send)]);
  for (let rejection = 0; rejection < 2; rejection++) {
    await session.credentials(send, first as Credentials);
  }

  expect(first).toEqual({ number: 1, filling: { 'login.auth.token': 't0ken' }, headers: { cookie: 'sid=c00kie' } });
  expect(send).toHaveBeenCalledTimes(2);
  expect([...secrets]).toEqual(['t0ken', 'c00kie']);
});

test('a wrong path shows the fields of the response, and none of their values', async () => {
  expect(await new Session(login, ['login.token'], new Set()).credentials(async () => response)).toEqual({
    came: 'refusal',
    cause: 'status',
    status: 200,
    why: 'the login failed: its response has nothing for {login.token}; it is a 200 with the fields auth.token',
  });
});
