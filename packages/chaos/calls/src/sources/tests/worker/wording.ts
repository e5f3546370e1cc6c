import { type DatabaseSwitch, djangoDriverOf, type Message, SETTINGS_VARIABLE, testedLibraries } from '@qflow/adapters';
import { type LeftOut, messageOf } from '@qflow/core';
import { lineFor } from '@qflow/outside';
import { explain, IN_TRANSACTION, type UntestedReason } from '../../../plan/model/untested.ts';
import type { DroppedAdapter } from './dropped-adapter.ts';

const TRAFFIC = 'record tests against a server as "traffic" (docs/testing/traffic.md)';
const SKIP = 'add it to "tests.skip"';

export const IN_PARALLEL =
  'two test processes run at once, and a rewind would undo the writes of one; run them in turn';
export const WITHOUT_STORE = `no request of the tests called a store of the run; let their settings take DATABASE_URL or REDIS_URL in place of a mock or an embedded database`;
export const WITHOUT_DATABASE =
  'Let the settings of the tests take DATABASE_URL in place of a mock or an embedded database, and let no .env or settings file override it. If they need no such store, name the others with --with.';
export const WITHOUT_ADAPTER = `"test" works inside pytest and unittest from Python 3.10 on, and inside Jest, Vitest, Mocha and node:test, with the variables PYTHONPATH and NODE_OPTIONS that it sets; otherwise ${TRAFFIC}`;
export const WITHOUT_REQUEST = `name tests that use a test client or call a task, name a function with --entry, or ${TRAFFIC}`;

export const describeUnselected = (runner: string): string =>
  `${runner} ran no test, since none matches the filter and the paths of its command, or all are skipped`;

export const describeUnloaded = ({ version, error }: Message<'unloaded'>): string =>
  error === undefined
    ? `the command runs Python ${version}, and the adapter needs 3.10 or newer; run the tests on such a version, or ${TRAFFIC}`
    : `the adapter failed while Python ${version} loaded it (${error}); rename a module in PYTHONPATH that hides one of Python's own, or else please report it`;

export const whySwapped = (protocol: string): string =>
  `it ignores FOR UPDATE, so this run gives the tests ${protocol}. ${notInProduction('SQLite')}`;

export const describeSwap = (protocol: string): string =>
  `The tool has swapped SQLite for ${protocol}, so a test that relies on SQLite fails, such as one that expects the id 1 after a rollback`;

const notInProduction = (database: string): string => `${database} as the production database is not supported`;

const embedded = {
  SQLite: [
    'ignores FOR UPDATE',
    'let their settings take DATABASE_URL, or any URL such as postgresql://localhost/test',
  ],
  PGlite: [
    'runs one transaction at a time',
    'let them connect to DATABASE_URL with a client such as pg or postgres.js',
  ],
} as const;

const switchValues = {
  url: "a URL of your production database's kind, such as postgresql://localhost/test",
  engine: 'its value for your production database',
} as const;

export function describeEmbedded(database: keyof typeof embedded, found: DatabaseSwitch | undefined): string {
  const [why, fix] = embedded[database];
  const start = `the tests use ${database}, which ${why} and so hides the races of a database server`;
  if (found === undefined) return `${start}; ${fix}. ${notInProduction(database)}`;
  const { variable, takes, file, line } = found;
  return `${start}; ${variable} in ${file}:${line} seems to choose the database, so set it to ${switchValues[takes]}. Otherwise ${fix}. ${notInProduction(database)}`;
}

export function describeDropped({ cause, runner, variable, value }: DroppedAdapter): string {
  const start = `${runner} has started without the adapter`;
  const isNode = variable === 'NODE_OPTIONS';
  const kept = [`$${variable}`, value].filter(Boolean).join(isNode ? ' ' : ':');
  return cause === 'variable-replaced'
    ? `${start}, since its script replaces ${variable}; write ${variable}="${kept}" there`
    : `${start}, since its script drops variables; pass ${variable} and ${SETTINGS_VARIABLE} on, as with ${variable}="$${variable}" ${SETTINGS_VARIABLE}="$${SETTINGS_VARIABLE}" after "env -i"${isNode ? ', or with "globalPassThroughEnv" in turbo.json' : ''}`;
}

export const describeUnrenewed = (store: string, thrown: unknown): string =>
  `the store ${store} cannot take the place of the container that Testcontainers has started (${messageOf(thrown)}); name that container's image, as in --with postgres=pgvector/pgvector:pg17, or let the tests run its init scripts`;

function testedVersionOf(library: string): string {
  const tested = testedLibraries.find(({ hooked }) => hooked.includes(library));
  return tested?.versions.length
    ? `a tested version (${tested.name} ${tested.versions.join(', ')})`
    : 'another version';
}

export function describeStop(stop: Message<'stop'>): string {
  switch (stop.cause) {
    case 'missing-store':
      return `the tests connect to ${stop.protocol} at ${stop.address}, and the run has none of its own; add ${stop.protocol} to --with, or to "services"`;
    case 'foreign-store':
      return `the tests connect to ${stop.protocol} at ${stop.address} with a client that cannot be led to the run's own; give it the address in DATABASE_URL, REDIS_URL or MONGODB_URL`;
    case 'needs-tls':
      return `the client of ${stop.protocol} insists on TLS, which the run's store lacks; turn that off for the tests`;
    case 'needs-login':
      return `the client of ${stop.protocol} insists on a login, which the run's store lacks; leave out its user and password for the tests`;
    case 'missing-driver':
      return `the tests use SQLite, which hides the races of a database server; to run them on ${stop.protocol}: pip install '${djangoDriverOf(stop.protocol)}'. ${notInProduction('SQLite')}`;
    case 'misfit':
      return `the adapter does not fit ${stop.library} ${stop.version} (${stop.detail}); please report it, and meanwhile use ${testedVersionOf(stop.library)}, or ${TRAFFIC}`;
  }
}

const refusals = {
  connection: [
    'the connection to',
    'Mock that call in its test, or name its host under "outside" (docs/testing/outside.md).',
  ],
  datagram: ['the datagram to', 'Mock that call in its test.'],
  process: ['the child process', `Mock it in its test, or ${SKIP}.`],
  file: ['the change to the file', `Let its test use a temporary folder, or ${SKIP}.`],
  sqlite: ['the write to SQLite in', `Keep that data in a store of the run, or ${SKIP}.`],
} as const;

export const nameOfRefusal = ({ kind, target }: Message<'refused'>): string => `${refusals[kind][0]} ${target}`;

export const reasonAfterRefusal = (refusal: Message<'refused'>): UntestedReason => ({
  cause: 'refused',
  why: `cases may not repeat ${nameOfRefusal(refusal)}`,
  fix: refusals[refusal.kind][1],
});

export const refusedPart = (refusal: Message<'refused'>): LeftOut =>
  refusal.isAfterCases
    ? {
        what: `${nameOfRefusal(refusal)} after cases`,
        why: 'it may carry work that cases have left in memory, so it was refused',
      }
    : {
        what: nameOfRefusal(refusal),
        why: `cases would repeat it, so it was ${refusal.kind === 'datagram' ? 'dropped' : 'refused'}`,
      };

const COMMIT_IN_TESTS = 'let its test commit, and empty the tables after each test in place of the rollback';

const declines = {
  transaction: [
    'the open transaction of its test cannot be committed',
    `Run TRUNCATE and changes of the schema before that transaction, and leave no deferred constraint violated. Or ${COMMIT_IN_TESTS}.`,
  ],
  'hidden-transaction': [
    'the transaction of its test hides whether it has one of its own',
    `Let the application nest its transaction as a savepoint, or ${COMMIT_IN_TESTS}.`,
  ],
  'other-task': [
    'another task of the event loop keeps a transaction open',
    'Turn that background task of the application off in the tests, or let it commit before it waits.',
  ],
  'event-loop': ['its event loop cannot run in a fork', "Run the tests on asyncio's own loop."],
  'no-fork': ['this system cannot fork the test process', 'Run the tests on Linux.'],
} as const;

export function reasonAfterDecline({ cause }: Message<'decline'>): UntestedReason {
  const [why, fix] = declines[cause];
  return { cause: 'test-setup', why, fix };
}

export const UNSHARED_TRANSACTION: UntestedReason = {
  cause: 'test-setup',
  why: 'it runs inside a transaction of its test, which the tool can share only if pg, Knex, slonik, Sequelize or TypeORM has begun it on PostgreSQL before the request',
  fix: `Give the application a pool, ${COMMIT_IN_TESTS}.`,
};

export const SHARED_TRANSACTION: LeftOut = {
  what: "the application's own pool",
  why: 'the tests hand it their transaction, so each request of a case got a new connection, and its nested transactions became real ones',
};

const NOT_AGAIN: UntestedReason = {
  cause: 'test-setup',
  why: 'its test did not send it in the same way when it ran again',
  fix: `Let that test do the same in each run, or ${SKIP}.`,
};

/** For a request that no worker has reached. @param refusal the guard's last one after cases, in that worker */
export const reasonAfterMiss = (refusal?: Message<'refused'>): UntestedReason =>
  refusal === undefined
    ? NOT_AGAIN
    : {
        cause: 'refused',
        why: `its test failed where the guard refused ${refusedPart(refusal).what}`,
        fix: refusals[refusal.kind][1],
      };

export const describeUnguarded = (address: string, client: string, why: string): string =>
  `${client} in the tests connects to ${address}, and each worker would repeat that: the adapters cannot see it, and there is no sandbox, since ${why}. Mock that call, or consent to many real calls with "allowOutsideCalls: true" (docs/testing/sandbox.md#without-a-sandbox)`;

export const describeNoSandbox = (why: string): string =>
  `The workers have no sandbox, since ${why}. The adapters guard them instead (docs/testing/sandbox.md#without-a-sandbox).`;

/** @param target `host:port`, or the path of a socket */
function fixForDial(target: string): string {
  if (target.startsWith('/')) return 'Mock that call in its test.';
  const [, host = '', port] = /^(.*):(\d+)$/.exec(target) ?? [undefined, target];
  const line = lineFor({ host, ...(port && { port: Number(port) }) });
  return `Mock that call, or add under "outside": ${line} (docs/testing/outside.md).`;
}

export const reasonAfterRefusedDial = (target: string): UntestedReason => ({
  cause: 'refused',
  why: `its test failed in a worker, which may not connect to ${target}`,
  fix: fixForDial(target),
});

export const refusedDialPart = (target: string): LeftOut => ({
  what: `the connection to ${target} in workers`,
  why: 'only the first run of the tests reaches the outside, so it was refused',
});

export const droppedLinesPart = (path: string): LeftOut => ({
  what: `the lines that workers append to ${path}`,
  why: 'without a sandbox only the first run of the tests appends to an older file, so they were dropped',
});

export const failedBehindLandlock = (error: string): UntestedReason => ({
  cause: 'test-setup',
  why: `its test failed with "${error}" in a worker, where native code and other programs cannot connect to your other servers`,
  fix: 'Mock such a call, or give that client the address in DATABASE_URL. If there is none, let the test do the same in each run.',
});

export const reasonAfterFailedCommand = (summary: string): UntestedReason => ({
  cause: 'test-setup',
  why: `in a worker's sandbox, the command of the tests ran no test and ${summary}`,
  fix: 'Take the steps that need Docker, a socket or a download out of the command, and run them before.',
});

export const MIGRATE_FIRST = `The run's stores begin empty, and a table was missing; migrate first, as in -- sh -c 'npm run migrate && npm test'`;

export const replacedPart = ({ kind, name }: Message<'replaced'>): LeftOut =>
  ({
    mock: { what: name, why: 'the tests replace it by a mock, so it is not tested' },
    mail: { what: 'the delivery of mail', why: 'the tests keep mail in memory, so it is counted and not tested' },
    job: { what: `the job ${name}`, why: 'no worker runs beside the tests, so it is counted and not tested' },
    limit: { what: name, why: 'cases would use it up, so it does not count them' },
    cache: { what: `the cache ${name}`, why: 'the tests keep it in memory, so it is not tested' },
  })[kind];

/** The causes are those of traffic, and some fixes are not. */
export function explainInTests(untestedReason: UntestedReason): ReturnType<typeof explain> {
  const { why, fix } = explain(untestedReason);
  switch (untestedReason.cause) {
    case 'never-succeeded':
      return { why: `its tests only got ${untestedReason.statuses.join(', ') || 'broken connections'}`, fix };
    case 'no-change':
      return { why, fix: `Add a test in which it changes something. If it stores nothing, ${SKIP}.` };
    case 'too-large':
      return { why: 'its body is a stream, or too large to be repeated', fix };
    case 'no-race':
      return { why, fix: `${IN_TRANSACTION}, or ${SKIP}.` };
    case 'stream':
    case 'no-call':
    case 'unseen':
      return { why, fix: `Remove that cause, or ${SKIP}.` };
    case 'status-differs':
    case 'stopped-replaying':
    case 'rows-differ':
    case 'written-back':
    case 'numbers-differ':
      return {
        why,
        fix: `Turn rate limits and caches in memory off for the tests, let the client of the store reconnect, or ${SKIP}.`,
      };
    default:
      return { why, fix };
  }
}
