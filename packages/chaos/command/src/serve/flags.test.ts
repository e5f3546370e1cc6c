import { expect, test } from 'vitest';
import { accessOf } from './flags.ts';

test('an empty token or host is refused, and so is a short token beyond loopback', () => {
  const access = (host: string, token?: string) =>
    accessOf({ config: '', port: '0', host }, { QFLOW_CHAOS_TOKEN: token });

  expect(access('::1', 'short').token).toBe('short');
  expect(access('::1').token).not.toBe(access('::1').token);
  expect(() => access('::1', '')).toThrow('QFLOW_CHAOS_TOKEN');
  expect(() => access('')).toThrow('--host');
  expect(() => access('0.0.0.0', 'short')).toThrow('at least 16');
});
