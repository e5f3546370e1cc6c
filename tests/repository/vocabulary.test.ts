import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { qflowExtension, qflowParts } from '@qflow/plugin';
import { protocols } from '@qflow/protocols';
import { expect, test } from 'vitest';
import { root } from '../workspaces.ts';

/** Tests and their rigs try Qflow's faults too. Migrations must keep the stored names. */
const exempt = /\.test\.ts$|(^|\/)(compliance|testing)\/|(^|\/)migrate\.ts$/;
/** Stored seeds depend on this name. */
const storedStream = "stream('liar')";

const terms =
  /\b(seats?|witness(es)?|run ?aways?|liars?|lying|ledger|genesis|validators?|quarantined?|of (a )?flows?)\b/;
/** The simulated disk has an operation `replace`, and a link rule is of the kind `flood`. */
const homonyms = ['replace', 'flood'];
const names = [
  '@qflow/plugin',
  qflowParts.name,
  ...Object.keys({ ...qflowParts.faults, ...qflowParts.workloads, ...qflowExtension.mechanisms }),
  ...[...qflowExtension.capabilities!, ...qflowExtension.marks!].map(({ name }) => name),
].filter((name) => !homonyms.includes(name));

function namesQflow(line: string): boolean {
  const words = line.replaceAll(/(?<=[a-z])(?=[A-Z])|[_-]/g, ' ').toLowerCase();
  return terms.test(words) || /\.(blocks|documents)\b/.test(line) || names.some((name) => line.includes(`'${name}'`));
}

function linesOf(place: string, isWanted: (line: string) => boolean): readonly string[] {
  const directory = join(root, 'packages/chaos', place, 'src');
  const files = readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter(
    (file) => file.endsWith('.ts') && !exempt.test(file),
  );
  expect(files.length).toBeGreaterThan(50);
  return files.flatMap((file) =>
    readFileSync(join(directory, file), 'utf8')
      .split('\n')
      .filter(isWanted)
      .map((line) => `${file}: ${line.trim()}`),
  );
}

test.each(['core', 'host', 'environments'])('%s names nothing that only Qflow has', (place) => {
  const found = linesOf(place, (line) => namesQflow(line.replace(storedStream, '')));

  expect(found, 'move these to packages/qflow/plugin').toEqual([]);
});

test('calls names no protocol', () => {
  const found = linesOf('calls', (line) => protocols.some(({ name }) => line.includes(`'${name}'`)));

  expect(found, 'use traitsOf').toEqual([]);
});

test.each(['SeatControl', 'LASTING_LIARS', "name === 'flows'", "needs.includes('byzantine.lie')", 'disks.blocks'])(
  'the search finds %s',
  (line) => expect(namesQflow(line)).toBe(true),
);
