import { ruleFor } from '@qflow/outside';
import { expect, test } from 'vitest';
import { writtenSystemSchema } from '../description/schema.ts';
import { topologyOf } from '../description/services/topology.ts';

const parse = (outside: unknown, services = {}) =>
  writtenSystemSchema.safeParse({ start: 'app {port}', traffic: 'e2e', outside, services });

test('the narrowest line wins, in any order and spelling', () => {
  const keys = ['*.pay.test', '*.eu.pay.test', 'API.eu.pay.test.', 'api.eu.pay.test:8443', '[::1]:4010'];
  const rules = parse(Object.fromEntries(keys.map((key) => [key, 'stub']))).data!.outside!;
  const dialled = [
    'a.b.pay.test:443',
    'a.eu.pay.test:443',
    'api.eu.pay.test:443',
    'api.eu.pay.test:8443',
    'localhost:4010',
    'repay.test:443',
  ];

  expect(dialled.map((one) => one.split(':')).map(([host, port]) => ruleFor(rules, host!, Number(port))?.key)).toEqual([
    ...keys,
    undefined,
  ]);
});

test('each command calls the stand-in, and the services that hosts lead to', () => {
  const { data } = parse({ 'pay.test': 'record', 'smtp.test': { service: 'mail' } }, { mail: 'smtp', jobs: 'work' });

  expect(topologyOf(data!).map(({ name, role, calls }) => `${name} ${role} ${calls}`)).toEqual([
    'server server outside,mail',
    'outside dependency ',
    'mail dependency ',
    'jobs worker outside,mail',
  ]);
});

test.each([
  [null, 'or {} to refuse all'],
  [['pay.test'], 'must be hosts'],
  [{ 'https://pay.test': 'stub' }, 'without a scheme'],
  [{ '*': 'record' }, 'must be a host'],
  [{ 'pay.test:70000': 'stub' }, 'must be a host'],
  [{ 'pay.test': 'mock' }, 'must be stub, record'],
  [{ 'pay.test': {} }, 'must be stub, record'],
  [{ 'pay.test': { record: true, service: 's3' } }, 'must be stub, record'],
  [{ 'pay.test': { service: 'constructor' } }, 'there is no service "constructor"'],
  [{ 'pay.test': { stub: { '/labels': {} } } }, 'must be a method and a path'],
  [{ 'pay.test': { stub: { 'GET /': { status: 99 } } } }, 'from 200 to 599'],
  [{ 'pay.test': { stub: { 'GET /': { headers: { a: 'b\nc' } } } } }, 'one line'],
  [{ 'localhost:81': 'stub', '127.0.0.1:81': 'record' }, 'the same address as localhost:81'],
])('%j is refused', (outside, message) => {
  expect(parse(outside).error?.issues[0]?.message).toContain(message);
});

test('a service may be named outside only in a file without that key', () => {
  expect([undefined, {}].map((outside) => parse(outside, { outside: 'work' }).success)).toEqual([true, false]);
});
