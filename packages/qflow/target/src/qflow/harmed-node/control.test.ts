import type { Answering } from '@qflow/engine-host';
import { expect, test } from 'vitest';
import * as z from 'zod';
import { controlled } from './control.ts';

const told: unknown[] = [];
const tell = (body: unknown) => {
  told.push(z.strictObject({ share: z.number() }).parse(body));
  return { told: told.length };
};
const answer = controlled(() => new Response('the node'), 'the token', { tell });

const ask = (path: string, body = '{"share":1}', authorization = 'Bearer the token', remoteAddress = '127.0.0.1') =>
  answer(new Request(`http://node${path}`, { method: 'POST', headers: { authorization }, body }), {
    incoming: { socket: { remoteAddress } },
  } as Parameters<Answering>[1]);

test('a command is run for who knows the token, and everything else is left to the node', async () => {
  expect(await (await ask('/control/tell')).json()).toEqual({ told: 1 });
  expect(told).toEqual([{ share: 1 }]);
  expect(await (await ask('/api/v1/registers/k')).text()).toBe('the node');
});

test('strangers, unknown commands and bad bodies are refused, and nothing is done', async () => {
  told.length = 0;
  const statuses = await Promise.all([
    ask('/control/tell', '{"share":1}', 'Bearer no'),
    ask('/control/tell', '{"share":1}', 'the token'),
    ask('/control/tell', '{"share":1}', 'Bearer the token', '10.0.0.1'),
    ask('/control/constructor'),
    ask('/control/tell', '{"share":"all"}'),
    ask('/control/tell', 'no JSON'),
  ]);
  expect(statuses.map(({ status }) => status)).toEqual([403, 403, 403, 404, 400, 400]);
  expect(told).toEqual([]);
});
