import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { root } from '../workspaces.ts';
import { messageQuotedBy, signedMessagesIn, stopMessagesIn } from './stop-messages.ts';

const page = readFileSync(join(root, 'docs/testing/troubleshooting.md'), 'utf8');

/** The files and folders of `packages/chaos` that can stop `test`, or that have the words for that. */
const SOURCES = [
  'command/src/commands/again.ts',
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

/** Quotes of the errors in those sources that need no row, by the reason. */
const WITHOUT_ROW = {
  'the run goes on with another worker': ['another worker has failed', 'two workers would change'],
  'only "run" or the library gets there': [
    'the traffic has only reads',
    'it needs "tests" in the file',
    '--endpoint selects among recorded requests',
    '--all-cases belongs to races and calls',
    '--try tests the description of a system',
    '--try would send requests past the guards of production',
    '--details belongs to a plan',
    '--end-on-failure ends single runs',
    '--update-baseline is for single runs',
    'this target runs in',
    'runs on Qflow in simulation',
    'a file runs as it is written',
    'holds the undo journals of a killed run',
    'an attached system cannot be rewound',
    'cannot be rewound: the run has not created it',
    'this run has no directory for results',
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
  const quotes = [
    ...quotesIn(sectionOf('## When `test` stops')),
    ...quotesIn(sectionOf('### Writes that the tool cannot see')),
    ...Object.values(WITHOUT_ROW).flat(),
  ];

  test('each has a row in troubleshooting', () => {
    const quoted = new Set(quotes.map((quote) => messageQuotedBy(quote, messages)));

    expect(messages.filter(({ text }) => !quoted.has(text))).toEqual([]);
  });

  test('each quote in a row is still in the source', () => {
    expect(quotes.filter((quote) => messageQuotedBy(quote, messages) === undefined)).toEqual([]);
  });

  test('each cause for which an adapter stops has its words', () => {
    const code = filesOf(ADAPTERS).map((file) => readFileSync(file, 'utf8'));
    const causes = code.join('\n').match(/(?<=tool\.stop\(\s*"|tell\('stop', \{\s*cause: ')[\w-]+/g) ?? [];
    const worded = foundIn('calls/src/sources/tests/worker/wording.ts', /(?<=case ')[\w-]+/g);

    expect(causes).not.toEqual([]);
    expect(causes.filter((cause) => !worded.includes(cause))).toEqual([]);
  });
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

test('troubleshooting quotes each reason for which an adapter declines a request', () => {
  const reasons = foundIn('calls/src/sources/tests/worker/wording.ts', /(?<=const declines = [^}]*\[\s*')[^']+/g);

  expect(reasons.filter((reason) => !page.includes(reason))).toEqual([]);
});
