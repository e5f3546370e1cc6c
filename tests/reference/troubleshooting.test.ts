import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root } from '../workspaces.ts';

const page = readFileSync(join(root, 'docs/testing/troubleshooting.md'), 'utf8');

/** Causes are members of types, so only the source lists them. */
function foundIn(file: string, pattern: RegExp): readonly string[] {
  const found = readFileSync(join(root, 'packages/chaos', file), 'utf8').match(pattern) ?? [];
  expect(found, `${pattern} in ${file}`).not.toEqual([]);
  return found;
}

test('troubleshooting names each cause of an untested or skipped endpoint', () => {
  const causes = [
    ...foundIn('calls/src/model/untested.ts', /(?<=case ')[\w-]+/g),
    ...foundIn('core/src/result/known-traffic.ts', /(?<=cause: ')[\w-]+/g),
    ...foundIn('core/src/result/endpoint.ts', /(?<=const precedence = [^\]]*'passed',[^\]]* ')[\w-]+/g),
  ];

  expect(causes.filter((cause) => !page.includes(`\`${cause}\``))).toEqual([]);
});

test('troubleshooting quotes each reason for which an adapter declines a request', () => {
  const reasons = foundIn('calls/src/sandbox/tests/wording.ts', /(?<=const declines = [^}]*\[\s*')[^']+/g);

  expect(reasons.filter((reason) => !page.includes(reason))).toEqual([]);
});

test('troubleshooting quotes the message of each unseen write', () => {
  const [section = ''] = /^### Writes that the tool cannot see.*?^## /ms.exec(page) ?? [];
  const quotes = section.match(/(?<=^\| )\w+ \w[^|;]+\w/gm) ?? [];
  const messages = foundIn('calls/src/sight/unseen.ts', /case '.*?(?=case '|^\})/gms);

  expect(messages.filter((message) => !quotes.some((quote) => message.includes(quote)))).toEqual([]);
});
