import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, extname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { withPostgres } from '../calls/run.ts';
import { root } from '../workspaces.ts';
import { packedFiles } from './install.ts';

const page = readFileSync(join(root, 'docs/testing/tutorial.md'), 'utf8');

/** Each block of the page, with the paragraph before it. */
const blocks = [...page.matchAll(/([^\n]*)\n\n```(\w+)\n(.*?)^(?=```$)/gms)].map(
  ([, before = '', language, text = '']) => ({
    language,
    text,
    file: /(?:Save this as|In) `([\w.]+)`/.exec(before)?.[1],
  }),
);

/** Runs commands as one terminal would: each block starts with the variables that the last one has left. */
function terminalIn(cwd: string, place: string) {
  const ofShell = Object.entries(process.env).filter(([name]) => !/^(VITEST|npm_|NODE_ENV$|TEST$)/.test(name));
  const pins = join(root, 'tests/adapters/python/pins/quick.txt');
  const env = { ...Object.fromEntries(ofShell), XDG_STATE_HOME: place, PIP_CONSTRAINT: pins };
  const variables = join(place, 'variables');
  writeFileSync(variables, '');
  return (commands: string) => {
    const script = `exec 2>&1; . "$0"; trap 'export -p >"$0"' EXIT; set -e\n${commands}`;
    const { status, stdout } = spawnSync('bash', ['-c', script, variables], { cwd, env, encoding: 'utf8' });
    return { status, said: stdout };
  };
}

function withDiff(source: string, diff: string): string {
  const linesWith = (sign: string) => diff.match(new RegExp(`(?<=^\\${sign}).*\n`, 'gm'))!.join('');
  expect(source).toContain(linesWith('-'));
  return source.replace(linesWith('-'), linesWith('+'));
}

/** Times differ from run to run, and the page breaks long lines as a terminal does. */
const comparable = (output: string): string =>
  output
    // Workers confirm their findings in any order.
    .replace(/(^Found: .*\n)+/m, (lines) => `${lines.trimEnd().split('\n').sort().join('\n')}\n`)
    // A terminal gets the short form of this command.
    .replaceAll(/(?<=^ {2}Repeat: .*?) -- .*/gm, '')
    // The tests leave their cards, so an id depends on those that its worker has run before.
    .replaceAll(/\/cards\/\d+/g, '/cards/1')
    .replaceAll(/ in [\d.]+ m?s\b/g, ' in some time')
    .replaceAll(/\s+/g, ' ')
    .trim();

test.for(Object.entries(packedFiles()))(
  'the tutorial leads from the %s to a fixed bug and a passing gate, and prints what its page shows',
  { ...withPostgres, timeout: 600_000 },
  ([, packed]) => {
    const place = mkdtempSync(join(tmpdir(), 'tutorial-'));
    onTestFinished(() => rmSync(place, { recursive: true, force: true }));
    const folder = join(place, 'shop');
    mkdirSync(folder);
    copyFileSync(packed, join(folder, basename(packed)));
    const type = terminalIn(folder, place);
    const otherFile = extname(packed) === '.whl' ? '.tgz' : '.whl';
    const exitCodes: (number | null)[] = [];
    let output = '';

    for (const { language, text, file } of blocks.filter(({ text }) => !text.includes(otherFile))) {
      if (file !== undefined) {
        const path = join(folder, file);
        writeFileSync(path, language === 'diff' ? withDiff(readFileSync(path, 'utf8'), text) : text);
      } else if (language === 'sh') {
        const { status, said } = type(text);
        output = said;
        if (text.startsWith('qflow-chaos')) exitCodes.push(status);
        else expect(status, said).toBe(0);
      } else {
        for (const shown of text.split(/^…$/m)) expect(comparable(output), output).toContain(comparable(shown));
      }
    }

    expect(exitCodes).toEqual([1, 0, 0, 0]);
  },
);
