// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are the references of a `.env` file
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { readingsOfFiles, variablesInFiles } from './env-files.ts';

let place: string;
beforeEach(() => {
  place = mkdtempSync(join(tmpdir(), 'env-files-'));
});
afterEach(() => rmSync(place, { recursive: true }));

const url = 'postgresql://dev@localhost/shop';

test.each([
  `A=1\n  \nDB=${url}`,
  `A=1\r\n\t\r\nDB=${url}\r\n`,
  `A=1\rDB=${url}\r`,
  `\ufeffDB=${url}`,
  `  # it's a comment\n  export DB = ${url} # mine`,
  `DB="${url}"#mine`,
  `DB='${url}'`,
  `DB: ${url}`,
  `EMPTY=\nno assignment\nDB=${url}`,
  `DB=sqlite://\nDB=${url}`,
  `DB=${url}\nKEY="first\nDB=inside\nlast"`,
  `MAIN=${url}\nDB=\${MAIN}`,
  `DB=$MAIN\nMAIN=${url}`,
  'NAME=shop\nWHO=file\nDB=postgresql://${WHO}@${HOST:-localhost}/${OTHER:-${NAME}}',
  `DB=\${DB:-${url}}`,
  `A=\${B}\nB=\${A}\nDB=${url}\${A}`,
  `DB=${url}$constructor`,
])('finds the URL in %j', (text) => {
  writeFileSync(join(place, '.env'), text);

  expect(variablesInFiles(place, { WHO: 'dev' }).DB).toBe(url);
});

test('a virtual environment named .env hides no other file', () => {
  mkdirSync(join(place, '.env'));
  writeFileSync(join(place, '.env.test'), 'A=1');

  expect(variablesInFiles(place, {})).toEqual({ A: '1' });
});

test('the readings have each value that some loader would give', () => {
  writeFileSync(join(place, '.env'), 'KEY=one#two # a comment');
  writeFileSync(join(place, '.env.test'), 'KEY=three$FOUR');

  const values = readingsOfFiles(place, { FOUR: '4' }).map(({ KEY }) => KEY);

  expect(new Set(values)).toEqual(new Set(['one', 'one#two', 'three$FOUR', 'three4']));
});

test('reads the files above and just below the folder of the command, and the nearest wins', () => {
  const folder = join(place, 'backend');
  for (const below of ['src/shop', 'node_modules/other']) mkdirSync(join(folder, below), { recursive: true });
  writeFileSync(join(place, '.env'), 'ABOVE=1\nBOTH=above');
  writeFileSync(join(folder, '.env'), 'BOTH=own');
  writeFileSync(join(folder, 'src/shop/.env'), 'BELOW=1\nBOTH=below');
  writeFileSync(join(folder, 'node_modules/other/.env'), 'OTHER=1');

  expect(variablesInFiles(folder, {})).toEqual({ ABOVE: '1', BELOW: '1', BOTH: 'own' });
});
