import { expect, test } from 'vitest';
import { writtenSystemSchema } from './schema.ts';
import { topologyOf } from './services/topology.ts';

const parse = (commands: unknown) =>
  writtenSystemSchema.safeParse({ start: 'serve {port}', traffic: 'manual', services: { db: 'postgres' }, commands });

test('a service that only a command names is called over the links of the server', () => {
  const { data } = parse({ remind: 'remind --db {db}', prune_old: ['prune', 'a b'] });

  expect(data?.commands).toEqual({ remind: ['remind', '--db', '{db}'], prune_old: ['prune', 'a b'] });
  expect(topologyOf(data!)[0]!.calls).toEqual(['db']);
});

test.each([
  ['remind', 'must be names with commands'],
  [{ '../remind': 'remind' }, 'the name must be'],
  [{ remind: '' }, 'must name a program'],
  [{ remind: 'remind {cache}' }, '{cache} stands for nothing'],
])('%j is refused', (commands, message) => {
  expect(parse(commands).error?.issues[0]?.message).toContain(message);
});
