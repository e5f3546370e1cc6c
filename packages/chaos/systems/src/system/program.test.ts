import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { versionOf, whyMissing } from './program.ts';

test('finds programs in PATH and by their paths', () => {
  const directory = mkdtempSync(join(tmpdir(), 'program-'));
  writeFileSync(join(directory, 'serve'), '');
  const unusable = whyMissing({ name: './serve', directory });
  chmodSync(join(directory, 'serve'), 0o755);

  expect(unusable).toBe(`there is no program ${join(directory, 'serve')}`);
  expect(whyMissing({ name: './serve', directory })).toBeNull();
  expect(whyMissing({ name: 'sh' })).toBeNull();
  rmSync(directory, { recursive: true });
});

test('tells a folder that is not there', () => {
  expect(whyMissing({ name: 'sh', directory: '/not/there' })).toBe('there is no folder /not/there to start it in');
});

test('tells what was meant, or what to install', () => {
  expect(whyMissing({ name: 'mkdri' })).toBe('there is no program "mkdri" in PATH; did you mean "mkdir"?');
  expect(whyMissing({ name: 'etcd-that-is-not-here', install: 'apt-get install etcd-server' })).toBe(
    '"etcd-that-is-not-here" is not on this machine; apt-get install etcd-server brings it',
  );
});

test('asks programs for their version', () => {
  expect(versionOf(process.execPath)).toBe(process.versions.node);
  expect(versionOf('etcd-that-is-not-here')).toBe('unknown');
});
