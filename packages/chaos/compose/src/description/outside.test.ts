import { expect, test } from 'vitest';
import { outsideOf } from './outside.ts';
import { composeSchema } from './schema.ts';

const description = { compose: 'compose.yaml', entry: 'web:80', write: 'PUT /{key} {value}', read: 'GET /{key}' };

test.each([
  [{ outside: {} }, []],
  [{ outside: { 'pay.test': 'refuse' } }, []],
  [{ outside: { 'pay.test': 'stub', 'mail.test': 'record' } }, [/network alias/]],
  [{ outside: { 'no host': 'refuse' } }, [/must be a host/]],
  [{ outside: 'all' }, [/must be hosts/]],
  [{ outside: {}, compose: { project: 'shop' } }, [/runs already/]],
])('%j has the mistakes %s', (keys, messages) => {
  const issues = composeSchema.safeParse({ ...description, ...keys }).error?.issues ?? [];

  expect(issues.map(({ message }) => message)).toEqual(messages.map((one) => expect.stringMatching(one)));
});

test.each([
  [{ services: { web: { network_mode: 'bridge' } } }, /network_mode/],
  [{ services: {}, networks: { back: { enable_ipv6: true } } }, /enable_ipv6/],
])('%j would have a way out, and is refused', (model, cause) => {
  expect(() => outsideOf({ name: 'shop', ...model })).toThrow(cause);
});
