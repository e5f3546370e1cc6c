import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { initialized } from '../testing/initialized.ts';

test.each([
  [
    { 'package.json': { scripts: { 'test:e2e': 'playwright test' } } },
    { run: 'npm run test:e2e', env: { BASE_URL: '{url}' } },
  ],
  [{ 'cypress.config.js': '' }, { run: 'npx cypress run', env: { CYPRESS_BASE_URL: '{url}' } }],
  [{ 'package.json': { scripts: { test: 'jest' } } }, 'manual'],
])('for %j, a comment proposes the traffic %j', async (files, traffic) => {
  const { text, target } = await initialized(files);

  expect(target.traffic).toBeUndefined();
  expect(parse(text.replace('# traffic:', 'traffic:')).target.traffic).toEqual(traffic);
});
