import { HEADERS, messageSchemas } from '@qflow/adapters';
import { expect, onTestFinished, test, vi } from 'vitest';
import { type Handlers, openControl } from './control.ts';

test('only a valid message with the token reaches its handler', async () => {
  const [begin, onError] = [vi.fn(), vi.fn()];
  const { port, token, close } = await openControl({ begin } as unknown as Handlers, { onError, onMessage: vi.fn() });
  onTestFinished(close);
  const post = async (path: string, body: string, own = token) =>
    (await fetch(`http://127.0.0.1:${port}/${path}`, { method: 'POST', body, headers: { [HEADERS.token]: own } }))
      .status;

  expect([
    await post('begin', '{"test":"a"}', 'other'),
    await post('constructor', '{}'),
    await post('begin', '{'),
  ]).toEqual([400, 400, 400]);
  expect(onError).not.toHaveBeenCalled();
  expect(await post('begin', '{"test":1}')).toBe(500);
  expect(await post('begin', '{"test":"a\\u001bb","file":"a","pid":5}')).toBe(200);
  expect(begin.mock.calls).toEqual([[{ test: 'a b', file: 'a' }, 5]]);
  expect(onError).toHaveBeenCalledOnce();
});

test('the None of Python stands for an absent value', () => {
  const sent = { context: 1, status: 200, json: null, route: null };

  expect(messageSchemas.response.parse(sent)).toEqual({ context: 1, status: 200 });
});
