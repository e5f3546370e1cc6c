import { expect, test } from 'vitest';
import { type Called, calledAt, nodesIn, opinionIn } from './leader.ts';

const nodes: readonly Called[] = [
  { name: 'n1', signs: ['n1', '20000', '20001'] },
  { name: 'n2', signs: ['n2', '20004', '20005'] },
];

test.each([
  ['n2', 'n2'],
  ['{"leader": "n2", "term": 3}', 'n2'],
  ['http://127.0.0.1:20004/', 'n2'],
  ['"10.77.0.2:20005"', 'n2'],
  ['The leader is n2.', 'n2'],
  ['{"id": "n1", "leader": "n2"}', 'n2'],
  ['{"isLeader": true}', 'n1'],
  ['{"isLeader": false}', undefined],
  ['{"name": "n1", "role": "follower"}', undefined],
  ['{"name": "n1", "leader": null}', undefined],
  ['{"state": "StateLeader", "peers": ["n2"]}', 'n1'],
  ['{"members": [{"name": "n1", "leader": false}, {"name": "n2", "leader": true}]}', 'n2'],
  ['{"id": "8e9e", "leader": "8e9e"}', 'n1'],
  ['{"leader": "8e9e"}', undefined],
  ['false', undefined],
  ['n1 is not the leader', undefined],
  ['yes', 'n1'],
  ['n1 follows n2', undefined],
])('takes %o of n1 to mean %s', (answer, leader) => {
  expect(opinionIn(answer, 'n1', nodes)).toEqual({ leader });
});

test('nodes are told apart by whatever only one of them has', () => {
  const place = (name: string, host: string, port: number) => ({ name, host, ports: [port] });

  expect(calledAt([place('n1', '127.0.0.1', 1), place('n2', '127.0.0.1', 2)])[1]!.signs).toEqual([
    'n2',
    '2',
    '127.0.0.1:2',
  ]);
  expect(calledAt([place('n1', '10.0.0.1', 80), place('n2', '10.0.0.2', 80)])[1]!.signs).toEqual([
    'n2',
    '10.0.0.2',
    '10.0.0.2:80',
  ]);
  expect(nodesIn('http://[::1]:80/', calledAt([place('n1', '127.0.0.1', 80), place('n2', '[::1]', 80)]))).toEqual([
    'n2',
  ]);
});
