import { readFileSync } from 'node:fs';
import { categoriesOf, resultSchema } from '@qflow/core';
import { expect, test } from 'vitest';
import { sparedServicesLine } from './spared-services.ts';

const fixture = new URL('../../../report/fixtures/result.json', import.meta.url);
const result = resultSchema.parse(JSON.parse(readFileSync(fixture, 'utf8')));
const faults = categoriesOf(result).flatMap(({ details }) => details.flatMap((detail) => detail.faults));
const victim = faults.find(({ injectedAtMs }) => injectedAtMs !== null)!.nodes[0]!;

function lineFor(nodesByService: Readonly<Record<string, string[]>>) {
  const services = Object.entries(nodesByService).map(([name, nodes]) => ({
    name,
    nodes,
    role: 'server' as const,
    calls: [],
  }));
  return sparedServicesLine({ ...result, run: { ...result.run, services } });
}

test('names each service of which no node got a fault', () => {
  expect(lineFor({ web: [victim, 'web-2'], db: ['db'] })).toBe('This service got no fault: db.');
  expect(lineFor({ web: [victim] })).toBeNull();
  expect(sparedServicesLine(result)).toBeNull();
});
