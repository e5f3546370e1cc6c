import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { printedCoverage } from './print.ts';
import { readCoverage } from './read.ts';

const text = `const used = () => {
  return 1;
};
function idle() {
  if (used()) {
    return 2;
  }

  return 3;
}
used();
`;
const from = (part: string) => text.indexOf(part);
const whole = { startOffset: 0, endOffset: text.length, count: 1 };

test('a line counts as run when any process ran it, and the rest is told by file and line', () => {
  const place = mkdtempSync(join(tmpdir(), 'coverage-'));
  const script = join(place, 'server.js');
  const url = pathToFileURL(script).href;
  writeFileSync(script, text);
  mkdirSync(join(place, 'found'));
  const idleRange = (count: number) => ({ startOffset: from('function idle'), endOffset: from('used();\n'), count });
  const write = (name: string, ...ranges: readonly object[]) =>
    writeFileSync(join(place, 'found', name), JSON.stringify({ result: [{ url, functions: [{ ranges }] }] }));
  const printed = () =>
    printedCoverage(
      readCoverage(join(place, 'found'), () => true),
      place,
    );

  write('1.json', idleRange(0), whole);
  expect(printed()).toContain('Never ran: 4 of 7 lines (57 %) in 1 file\n  server.js   57 %  4–9\n');
  // Another process came half as far.
  write('2.json', whole, idleRange(1), { startOffset: from('\n\n  return 3'), endOffset: from('}\nused'), count: 0 });
  expect(printed()).toContain('Never ran: 1 of 7 lines (14 %) in 1 file\n  server.js   14 %  9\n');
  rmSync(place, { recursive: true });
});
