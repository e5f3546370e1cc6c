import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { fromComposeFile } from './compose-file.ts';

function proposed(services: object): unknown {
  const project = mkdtempSync(join(tmpdir(), 'init-'));
  onTestFinished(() => rmSync(project, { recursive: true }));
  writeFileSync(join(project, 'docker-compose.yml'), JSON.stringify({ services }));
  writeFileSync(join(project, 'package.json'), '{}');
  return parse(fromComposeFile(project, '..')?.hosting.join('\n') ?? '');
}

const db = { image: 'postgres', ports: ['5432:5432'] };
const member = { image: 'etcd', ports: [{ target: 2379 }] };

test.each([
  [{ db, adminer: { ports: [8080] }, shop: { build: '.', ports: ['127.0.0.1:80:3000/tcp'] } }, 'shop:3000'],
  [{ a: member, b: member }, ['a:2379', 'b:2379']],
])('proposes the entry of %j', (services, entry) => {
  expect(proposed(services)).toEqual({ compose: '../docker-compose.yml', entry });
});

test('leaves a file with nothing but databases to package.json', () => {
  expect(proposed({ db })).toBeNull();
});
