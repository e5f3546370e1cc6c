import { expect, test } from 'vitest';
import { isLoopback } from './loopback.ts';

test.each([
  'localhost',
  'LocalHost',
  '127.0.0.1',
  '127.255.0.1',
  '::1',
  '[::1]',
  '::ffff:127.0.0.1',
  '[::ffff:7f00:1]',
])('%s is loopback', (host) => {
  expect(isLoopback(host)).toBe(true);
});

test.each([
  '',
  '0.0.0.0',
  '::',
  '10.0.0.1',
  '128.0.0.1',
  'fe80::1',
  '::ffff:10.0.0.1',
  '127.0.0.1.example.com',
  '127.999.0.1',
  'app.localhost',
  '[127.0.0.1]',
])('"%s" is not', (host) => {
  expect(isLoopback(host)).toBe(false);
});
