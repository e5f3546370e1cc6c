import { expect, test } from 'vitest';
import { commandsBelow, follow } from './reader.ts';

test('Qflow runs from the Compose file, and keeps a file over kills and a restore', { timeout: 600_000 }, () => {
  const [start, restore] = commandsBelow('Compose');

  const output = follow([
    'export DOCKER_HOST=$QFLOW_TEST_DOCKER_HOST',
    'trap "docker compose logs; docker compose down" EXIT',
    start,
    'echo kept over all >file',
    'cid=$(npx qflow blocks add file | grep -o "baf[a-z0-9]*$")',
    // In the other order they swap their addresses.
    'docker compose kill qflow-2 qflow-3',
    'docker compose start qflow-3',
    'docker compose up --wait',
    restore,
    'npx qflow blocks pin $cid',
    'npx qflow blocks get $cid',
  ]);

  expect(output).toContain('kept over all');
});
