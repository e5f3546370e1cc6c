import type { Client, PlannedOperation } from '@qflow/core';
import { expect, test } from 'vitest';
import { named, namingFor } from './naming.ts';

/** Answers with what it was asked. */
function echo(heard: PlannedOperation[]): Client {
  return {
    async apply(operation) {
      heard.push(operation);
      return { type: 'ok', value: operation.value };
    },
    close: () => undefined,
  };
}

test('the system knows keys and values by the id of the run, and the history by their plain names', async () => {
  const heard: PlannedOperation[] = [];
  const client = named(echo(heard), namingFor('20261219-000644-a1b2c3', 'ff'));

  expect(await client.apply({ f: 'write', key: 'r1', value: 'v1' }, 1)).toEqual({ type: 'ok', value: 'v1' });
  expect(await client.apply({ f: 'cas', key: 'r1', value: [null, 'v2'] }, 1)).toEqual({
    type: 'ok',
    value: [null, 'v2'],
  });
  expect(heard).toEqual([
    { f: 'write', key: '20261219-000644-a1b2c3-ff-r1', value: '20261219-000644-a1b2c3-ff.v1' },
    { f: 'cas', key: '20261219-000644-a1b2c3-ff-r1', value: [null, '20261219-000644-a1b2c3-ff.v2'] },
  ]);
});

test('elements that were in a set before are left out; a value that nobody wrote to a register is told', async () => {
  const naming = namingFor('run', 'ff');
  const found = (value: string | string[]): Client => ({
    apply: async () => ({ type: 'ok', value }),
    close: () => undefined,
  });
  const read = { f: 'read', key: 'x', value: null };

  expect(await named(found(['old', naming.value('e1')]), naming).apply(read, 1)).toEqual({ type: 'ok', value: ['e1'] });
  expect(await named(found('old'), naming).apply(read, 1)).toEqual({ type: 'ok', value: 'old' });
});

test('operations that a client alone knows are left as they are', async () => {
  const heard: PlannedOperation[] = [];
  await named(echo(heard), namingFor()).apply({ f: 'txn', value: [['append', 'l1', 'e1']] }, 1);

  expect(heard).toEqual([{ f: 'txn', value: [['append', 'l1', 'e1']] }]);
});

test('two clusters of one run do not share names', () => {
  expect(namingFor('run').key('r1')).not.toBe(namingFor('run').key('r1'));
});
