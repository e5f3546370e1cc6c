import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { explain } from '../../packages/chaos/calls/src/plan/model/untested.ts';
import { reasonAfterDecline } from '../../packages/chaos/calls/src/sources/tests/worker/wording.ts';
import { root } from '../workspaces.ts';
import { GAP, messageQuotedBy, signedMessagesIn, stopMessagesIn } from './stop-messages.ts';

const page = readFileSync(join(root, 'docs/testing/troubleshooting.md'), 'utf8');

/** The files and folders of `packages/chaos` that can stop `test`, or that have the words for that. */
const SOURCES = [
  'command/src/commands/again.ts',
  'command/src/commands/again-stored.ts',
  'command/src/commands/run-files.ts',
  'command/src/commands/test.ts',
  'command/src/commands/test-stores.ts',
  'command/src/init/test-command.ts',
  'command/src/init/tests.ts',
  'core/src/run/choose.ts',
  'host/src/programs/docker-engine.ts',
  'protocols/src/readers/own-store.ts',
  'protocols/src/state/ownership.ts',
  'runner/src/baseline',
  'runner/src/configuration/document.ts',
  'runner/src/request/cases.ts',
  'runner/src/request/endpoints.ts',
  'runner/src/request/jobs.ts',
  'runner/src/request/last-failed.ts',
  'runner/src/request/request.ts',
  'runner/src/request/shard.ts',
  'runner/src/request/since.ts',
  'runner/src/request/without-qflow.ts',
  'runner/src/results/fail-on.ts',
  'runner/src/results/run-directory.ts',
  'runner/src/run/admission.ts',
  'runner/src/run/nesting.ts',
  'runner/src/run/stage.ts',
  'runner/src/run/try.ts',
  'systems/src/description/services/tests.ts',
  'systems/src/presets/image.ts',
  'systems/src/system/program.ts',
  'calls/src/engine/ledger.ts',
  'calls/src/engine/schedule.ts',
  'calls/src/instruments/changes',
  'calls/src/instruments/harness/internal-error.ts',
  'calls/src/instruments/rewind',
  'calls/src/instruments/state/stores.ts',
  'calls/src/instruments/visibility',
  'calls/src/sources/tests',
  'calls/src/sources/traffic/exchanges.ts',
  'calls/src/sources/traffic/recording.ts',
];

/** The adapters stop a run by a cause, whose words stand in `calls/src/sources/tests/worker`. They also raise errors in the user's code. */
const ADAPTERS = ['adapters/python', 'adapters/src/node'];

const LAUNCHER = 'python/qflow_chaos/__main__.py';

function filesOf(names: readonly string[]): readonly string[] {
  return names
    .map((name) => join(root, 'packages/chaos', name))
    .flatMap((path) =>
      statSync(path).isFile()
        ? path
        : readdirSync(path, { recursive: true, encoding: 'utf8' }).map((file) => join(path, file)),
    )
    .filter((file) => /(?<!\.test)\.(ts|py)$/.test(file));
}

/** The verbs with which our messages tell the user what to do. */
const IMPERATIVES =
  'add|fetch|give|install|keep|leave|let|make|mock|name|pass|put|record|remove|rename|replace|report|resolve|run|see|set|shorten|start|try|turn|type|use|wait|write';

/** A later clause is an instruction, as in "…; add --seed", or the message tells the right form. */
const NAMES_A_FIX = new RegExp(
  `(?:[;.]|, so) (?:(?:if|to) [^;]*?, )?(?:please |otherwise )?(?:${IMPERATIVES})\\b|\\b(?:must (?:be|have|stand)|allowed is|known are|as in)\\b`,
  'i',
);

/** Quotes of the errors in those sources that name no fix and need no row, by the reason. */
const WITHOUT_ROW = {
  'the run goes on with another worker': ['another worker has failed', 'two workers would change'],
  'only "run" or the library gets there': [
    'the traffic has only reads',
    'it needs "tests" in the file',
    '--endpoint selects among recorded requests',
    'a file runs as it is written',
    'this run has no directory for results',
  ],
  'the cause is its own fix: a wrong name, a missing file or a missing permission': [
    'there is no such file',
    'there is no such file; --update-baseline writes it',
    'no permission to read it',
    'it is a directory',
    'its directory is missing or read-only',
    '--out needs the name of a directory',
    'is a file, not a directory',
    'no permission to write in',
    'there is no folder … to start it in',
    'there is no program …',
    '… cannot be written: …',
    'works only beside "tests"',
  ],
  'a part that varies has the fix, such as the nearest name or the package to install': [
    'There is no experiment or suite',
    'there is no report format',
    '--fail-on is "…"',
    'is not on this machine; … brings it',
    'and no read shows that',
    'the tests use SQLite, which hides the races of a database server; to run them on',
    'needs Node.js 26 or newer',
  ],
  'the words are those of the parser, of the system or of another message': [
    'placeOf(wrong.path, wrong.isKey)',
    'new Misuse(file, … thrown.message',
    'refuse(thrown instanceof Error',
    'request.mask.text(problem)',
    'info.ServerErrors[0]',
  ],
};

/** From a heading to the next one of its rank, or of a higher one. */
function sectionOf(heading: string): string {
  const [rank = ''] = heading.split(' ');
  const [, rest] = page.split(`\n${heading}\n`);
  if (rest === undefined) throw new Error(`troubleshooting has no heading "${heading}"`);
  return rest.split(new RegExp(`^#{1,${rank.length}} `, 'm'))[0]!;
}

/** The code spans in the first column of the tables. */
const quotesIn = (section: string): readonly string[] =>
  (section.match(/^\| .*? \|/gm) ?? []).flatMap((cell) => cell.split('`').filter((_, at) => at % 2 === 1));

describe('the messages that stop "test"', () => {
  const launcher = readFileSync(join(root, LAUNCHER), 'utf8').match(/(?<=print\(f").*(?=", file=sys.stderr)/g)!;
  const messages = [
    ...stopMessagesIn(filesOf(SOURCES)),
    ...signedMessagesIn(filesOf(ADAPTERS)),
    ...launcher.map((text) => ({ text, place: LAUNCHER })),
  ];
  const rows = quotesIn(sectionOf('## When `test` stops'));
  const excused = Object.values(WITHOUT_ROW).flat();

  test('each says what to do, or has a row in troubleshooting', () => {
    const explained = new Set([...rows, ...excused].map((quote) => messageQuotedBy(quote, messages)));

    expect(messages.filter(({ text }) => !NAMES_A_FIX.test(text) && !explained.has(text))).toEqual([]);
  });

  test('each quote is still in the source', () => {
    expect([...rows, ...excused].filter((quote) => messageQuotedBy(quote, messages) === undefined)).toEqual([]);
  });

  test.each([
    ['--update-baseline needs a file; add --baseline chaos-baseline.yaml', true],
    ['there is no case "…"; if the calls have changed, run the experiment without --case', true],
    ['baseline file …: must be a .yaml or .yml file', true],
    ['the image … cannot be pulled', false],
    ['no test of --test ran, and the command of the tests …', false],
  ])('whether "%s" names a fix: %s', (text, namesFix) => expect(NAMES_A_FIX.test(text)).toBe(namesFix));

  test('each cause for which an adapter stops has its words', () => {
    const code = filesOf(ADAPTERS).map((file) => readFileSync(file, 'utf8'));
    const causes = code.join('\n').match(/(?<=tool\.stop\(\s*"|tell\('stop', \{\s*cause: ')[\w-]+/g) ?? [];
    const worded = foundIn('calls/src/sources/tests/worker/wording.ts', /(?<=case ')[\w-]+/g);

    expect(causes).not.toEqual([]);
    expect(causes.filter((cause) => !worded.includes(cause))).toEqual([]);
  });
});

test('each quoted message of "run" is still in the source', () => {
  const folders = ['calls/src', 'core/src', 'host/src', 'runner/src', 'systems/src'];
  const code = filesOf(folders).map((file) => readFileSync(file, 'utf8'));
  const isInSource = (quote: string): boolean =>
    code.some((text) => quote.split(GAP).every((piece) => text.includes(piece.trim())));
  const quotes = quotesIn(sectionOf('## When `run` stops or gives no verdict'));

  expect(quotes).not.toEqual([]);
  expect(quotes.filter((quote) => !isInSource(quote))).toEqual([]);
});

/** Causes are members of types, so only the source lists them. */
function foundIn(file: string, pattern: RegExp): readonly string[] {
  const found = readFileSync(join(root, 'packages/chaos', file), 'utf8').match(pattern) ?? [];
  expect(found, `${pattern} in ${file}`).not.toEqual([]);
  return found;
}

test('troubleshooting names each cause of an untested or skipped endpoint', () => {
  const causes = [
    ...foundIn('calls/src/plan/model/untested.ts', /(?<=case ')[\w-]+/g),
    ...foundIn('core/src/result/known-traffic.ts', /(?<=cause: ')[\w-]+/g),
    ...foundIn('core/src/result/endpoint.ts', /(?<=const precedence = [^\]]*'passed',[^\]]* ')[\w-]+/g),
  ];

  expect(causes.filter((cause) => !page.includes(`\`${cause}\``))).toEqual([]);
});

test('each reason for which an adapter declines a request comes with an instruction', () => {
  const [table = ''] = foundIn('calls/src/sources/tests/worker/wording.ts', /const declines = \{.*?^\}/ms);
  const causes = table.match(/(?<=^ {2}'?)[\w-]+(?='?: \[)/gm) ?? [];
  const reasons = causes.map((cause) => reasonAfterDecline({ cause } as Parameters<typeof reasonAfterDecline>[0]));

  expect(reasons).not.toEqual([]);
  for (const reason of reasons) expect(explain(reason).fix).toMatch(new RegExp(`^(?:${IMPERATIVES})\\b`, 'i'));
});
