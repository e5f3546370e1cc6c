import { expect, test } from 'vitest';
import { withPostgres } from './run.ts';
import { lostTip, repository, TIP } from './since/project.ts';

test('--since tests only the endpoint of a changed handler, and finds its bug', withPostgres, async () => {
  const { edit, since } = repository('tests');
  edit(...lostTip);

  const { status, selected, said } = await since('races');

  expect({ status, selected }, said).toEqual({ status: 1, selected: [TIP] });
});
