import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { database } from '@qflow/systems';
import { afterAll, expect, test } from 'vitest';
import { catalogues } from '../plugins/catalogues.ts';
import { guarded } from '../plugins/guarded.ts';
import { chosenTarget } from '../request/chosen-target.ts';
import { readConfiguration } from './read.ts';

const workingDirectory = mkdtempSync(join(tmpdir(), 'preset-'));
afterAll(() => rmSync(workingDirectory, { recursive: true }));

const ids = (options: object) =>
  database({ name: 'ids', start: () => ['server'], connect() {}, operations: { generate: async () => 1 }, ...options });

async function chosen(target: string) {
  writeFileSync(join(workingDirectory, 'c.yaml'), `target: { ${target} }`);
  const known = catalogues();
  const registry = known.registry.with(guarded({ name: 'mine', targets: { ids } }));
  const file = readConfiguration('c.yaml', workingDirectory);
  return chosenTarget({ config: 'c.yaml' }, file, { workingDirectory }, { ...known, registry });
}

test("a plugin's target gets the other keys, and a quick run that it can serve", async () => {
  expect(await chosen('preset: ids, nodes: 5')).toMatchObject({
    target: { size: 5 },
    quickSet: [{ name: 'distributed/unique-ids' }],
  });
});

test.each([
  ['preset: postgress', 'target.preset: there is no preset "postgress"; did you mean "postgres"?'],
  ['preset: postgres, setting: {}', 'unknown setting "target.setting"; did you mean "settings"?'],
  ['preset: postgres, nodes: 3', 'target.nodes: must be 1, or 2'],
  ['preset: postgres, settings: { listen_addresses: "*" }', 'target.settings.listen_addresses: the run sets this'],
  ['preset: postgres, settings: { synchronous_standby_names: "*" }', 'add "nodes: 2"'],
  ['preset: nats, settings: { http_port: 8222 }', 'target.settings.http_port: the run sets this'],
  ['preset: nats, settings: { jetstream: { sync_interval: always } }', 'block.name'],
  ['preset: nats, settings: { debug: "a\\nb" }', 'must be one line'],
  ['preset: ids, node: 2', 'did you mean "nodes"?'],
])('refuses %s', async (target, message) => {
  await expect(chosen(target)).rejects.toThrow(message);
});
