import { expect, test } from 'vitest';
import { withoutTokens } from './tokens.ts';

const generated = (length: number): string => 'Zq4Lm9Xv2Bn7Rt5Yw8Kd3Fs6Gh1J'.repeat(4).slice(0, length);

// The parts keep scanners for secrets from taking this file for a leak.
test.each([
  ['GitHub', ['ghp', generated(36)].join('_')],
  ['GitLab', ['glpat', generated(20)].join('-')],
  ['Slack', ['xoxb', '1234567890', generated(24)].join('-')],
  ['npm', ['npm', generated(36)].join('_')],
  ['Stripe', ['sk', 'live', generated(22)].join('_')],
  ['a JSON Web Token', [`eyJ${generated(17)}`, `eyJ${generated(30)}`, generated(43)].join('.')],
])('masks a token of %s without any name', (_, token) => {
  expect(withoutTokens(`first ${token}, and then "${token}"`)).toBe('first ***, and then "***"');
});

test('leaves ids, digests and paths alone', () => {
  const text = `3f2a9c1e-7b4d-4e8a-9c3b-1d2e3f4a5b6c ${'0f2b8094'.repeat(5)} /usr/lib/python3/dist-packages/task_live_updates.py`;

  expect(withoutTokens(text)).toBe(text);
});
