import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Inbox } from './inbox.ts';

test.each([
  { mails: 2, characters: 10_000 },
  { mails: 100, characters: 200 },
])('with at most %j the latest mails stay, and a torn file is left out', (most) => {
  const folder = mkdtempSync(join(tmpdir(), 'inbox-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const inbox = new Inbox(folder, most);
  for (let count = 0; count < 10; count++) inbox.add({ from: '', to: ['ann@b.test'], subject: '', text: '', html: '' });
  writeFileSync(join(folder, '11.json'), '{"id":');

  expect(new Inbox(folder).mails).toMatchObject([{ id: 9 }, { id: 10 }]);
});
