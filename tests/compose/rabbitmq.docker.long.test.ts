import { expect, test } from 'vitest';
import { root } from '../workspaces.ts';
import { workspace } from './workspace.ts';

const operations = {
  account: { write: 'POST /accounts', read: 'GET /accounts/{account.id}' },
  credit: 'POST /accounts/{account.id}/credits',
};

test.each([
  ['early-ack', 'fail'],
  ['', 'pass'],
])(
  'a consumer with the bug "%s" gets the verdict %s',
  async (bug, verdict) => {
    const { run, results, write } = workspace('application');
    write('.env', `BUG=${bug}\nROOT=${root}\n`);
    const { output } = await run(
      { target: { compose: 'rabbitmq.yaml', entry: 'web:3000', operations } },
      'calls/credit',
    );

    expect(results(), output).toMatchObject([{ verdict }]);
    expect(output.includes('its job never')).toBe(verdict === 'fail');
  },
  600_000,
);
