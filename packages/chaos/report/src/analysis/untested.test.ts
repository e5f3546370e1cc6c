import { expect, test } from 'vitest';
import { runWith } from '../testing/runs.ts';
import { untestedIn } from './untested.ts';

test.each([
  ['error', 'held', ['service web']],
  ['21 cuts', 'failed', ['service web']],
  ['killed before', 'held', ['service db']],
  ['with POST /errors', 'held', ['service web', 'service db']],
  ['error', 'not-reached', ['service web', 'service db', 'link web → db']],
] as const)('a case "%s" that is %s leaves %j without a fault', (fault, outcome, subjects) => {
  const result = runWith({ cases: [{ id: '', name: '', call: '', fault, outcome, link: { from: 'web', to: 'db' } }] });
  const services = [
    { name: 'web', role: 'server' as const, nodes: ['web'], calls: ['db'] },
    { name: 'db', role: 'dependency' as const, nodes: ['db'], calls: [] },
  ];

  const { notNow } = untestedIn({ ...result, run: { ...result.run, services } }, []);

  expect(notNow[0]).toEqual({ reason: 'no verified fault', subjects });
});
