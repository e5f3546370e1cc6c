import { expect, test } from 'vitest';
import { charge, simulate } from '../../testing/simulate.ts';
import type { Program } from '../../testing/simulated-application.ts';
import { describeOperations } from './describe.ts';

const program: Program = {
  spend: async (request) => void (await request.db.select('cards', request.id).then(() => charge(request))),
};

test('the forecast has as many cases as each suite runs', async () => {
  const lines: string[] = [];
  await simulate(async (instruments) => lines.push(...(await describeOperations(instruments)).lines), program);
  const [races, calls] = [await simulate('races', program), await simulate('calls', program)];

  expect(lines.findLast((line) => line.includes('races: '))).toMatch(
    new RegExp(`races: about ${races.cases.length} cases .* calls: about ${calls.cases.length} cases`),
  );
});
