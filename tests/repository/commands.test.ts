import { accessSync, constants } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root, workspaces } from '../workspaces.ts';

test('every command is a file that is there before the build, or npm would not link it', () => {
  const commands = workspaces.flatMap(({ place, manifest }) =>
    Object.entries(manifest.bin ?? {}).map(([command, file]) => ({
      command,
      file: join(root, 'packages', place, file),
    })),
  );
  for (const { file } of commands) {
    expect(file).not.toContain('/dist/');
    accessSync(file, constants.X_OK);
  }
  expect(commands.map(({ command }) => command).toSorted()).toEqual(['qflow', 'qflow-chaos', 'qflow-check']);
});
