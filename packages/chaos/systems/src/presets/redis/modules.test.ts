import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { withModules } from './modules.ts';

test('a server starts with each module below its prefix that needs no argument', ({ onTestFinished }) => {
  const prefix = mkdtempSync(join(tmpdir(), 'redis '));
  onTestFinished(() => rmSync(prefix, { recursive: true }));
  for (const folder of ['bin', 'lib/redis/modules']) mkdirSync(join(prefix, folder), { recursive: true });
  for (const name of ['rejson.so', 'redisgears.so', 'README'])
    writeFileSync(join(prefix, 'lib/redis/modules', name), '');
  const server = join(prefix, 'bin/redis-server');
  writeFileSync(server, '#!/bin/sh\nprintf "%s\\n" "$@"', { mode: 0o700 });

  const printed = execFileSync('/bin/sh', withModules(server, ['--port', '1']), { encoding: 'utf8' });

  expect(printed).toBe(`--port\n1\n--loadmodule\n${prefix}/bin/../lib/redis/modules/rejson.so\n`);
});
