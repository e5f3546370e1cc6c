// Who may import whom, as data. ARCHITECTURE.md gives the reasons; tests/repository/borders.system.test.ts plants a breach of every rule.

import { Visitor } from '@swc/core/Visitor.js';

// The visitor of swc stops at `using` declarations, and the whole check with it. They declare like any other.
const { visitStatement } = Visitor.prototype;
Visitor.prototype.visitStatement = function (statement) {
  if (statement.type !== 'UsingDeclaration') return visitStatement.call(this, statement);
  return { ...statement, decls: this.visitVariableDeclarators(statement.decls) };
};

const belowPlatforms = [
  'world/ports',
  'world/simulation',
  'chaos/checkers',
  'chaos/core',
  'chaos/host',
  'chaos/environments',
  'chaos/systems',
];
const belowRunner = [
  'chaos/checkers',
  'chaos/core',
  'chaos/report',
  'chaos/host',
  'chaos/environments',
  'chaos/systems',
  'chaos/suites',
  'chaos/kubernetes',
  'qflow/plugin',
  'qflow/target',
];

/** Place of a package → the places whose index it may import. Tests may import any index. */
const mayImport = {
  'world/ports': [],
  'world/links': ['world/ports'],
  'world/simulation': ['world/ports', 'world/links', 'qflow/sandbox'],
  'qflow/sandbox': ['world/ports'],
  'qflow/engine': ['world/ports'],
  'qflow/node': ['world/ports', 'qflow/engine', 'qflow/sandbox'],
  'chaos/checkers': [],
  'chaos/core': ['world/ports', 'world/links', 'chaos/checkers'],
  'chaos/report': ['chaos/core'],
  'chaos/host': ['world/ports', 'chaos/core'],
  'chaos/protocols': ['chaos/core'],
  'chaos/outside': ['chaos/core', 'chaos/host', 'chaos/protocols'],
  'chaos/environments': [
    'chaos/adapters',
    'chaos/protocols',
    'world/ports',
    'world/links',
    'world/simulation',
    'chaos/core',
    'chaos/checkers',
    'chaos/host',
  ],
  'qflow/plugin': ['world/ports', 'chaos/core', 'chaos/checkers', 'chaos/suites'],
  'chaos/suites': ['chaos/core', 'chaos/checkers'],
  'chaos/adapters': [],
  'chaos/systems': [
    'chaos/adapters',
    'chaos/outside',
    'chaos/core',
    'chaos/checkers',
    'chaos/host',
    'chaos/protocols',
    'chaos/suites',
  ],
  'chaos/calls': [
    'chaos/adapters',
    'chaos/outside',
    'chaos/core',
    'chaos/checkers',
    'chaos/host',
    'chaos/protocols',
    'chaos/systems',
  ],
  'chaos/kubernetes': belowPlatforms,
  'chaos/compose': [...belowPlatforms, 'chaos/protocols'],
  'chaos/runner': [...belowRunner, 'chaos/adapters', 'chaos/calls', 'chaos/compose'],
  'chaos/search': ['chaos/checkers', 'chaos/core', 'chaos/report', 'chaos/environments', 'chaos/runner'],
  'chaos/serve': ['chaos/core', 'chaos/report', 'chaos/host', 'chaos/runner'],
  'chaos/command': [...belowRunner, 'chaos/runner', 'chaos/search', 'chaos/serve'],
  'qflow/target': [
    'qflow/plugin',
    'world/ports',
    'world/links',
    'qflow/engine',
    'qflow/node',
    'chaos/core',
    'chaos/checkers',
    'chaos/systems',
  ],
  'qflow/testkit': [
    'qflow/plugin',
    'world/ports',
    'world/simulation',
    'qflow/engine',
    'qflow/node',
    'chaos/checkers',
    'chaos/core',
    'chaos/environments',
    'qflow/target',
  ],
};
/** Packages without a platform → the libraries that they may use: none of these reads time, randomness or files. */
const pureLibraries = {
  'world/ports': [],
  'world/links': ['pure-rand'],
  'world/simulation': [],
  'qflow/sandbox': [],
  'qflow/engine': ['yaml', 'yjs', 'multiformats'],
  'chaos/checkers': [],
  'chaos/core': ['zod', 'fastest-levenshtein', 'es-toolkit'],
  'qflow/plugin': ['zod'],
  'chaos/suites': ['zod'],
};

/** Libraries that only the engine's host imports: they never cross a port. */
const hostLibraries = [
  'libp2p',
  '@libp2p/',
  '@multiformats/',
  '@chainsafe/',
  'hono',
  '@hono/',
  'classic-level',
  '@ipld/',
  'ipfs-unixfs',
];

/** Compliance suites and shorthand for tests: they may use test libraries, and only tests reach them. */
const forTests = ['\\.test\\.ts$', '/compliance/', '/testing/', '^packages/qflow/testkit/'];
/** Commands of a pure package: files, streams and exit codes are theirs. */
const commands = '^packages/chaos/checkers/src/command/';

/** A package, or a folder of its source → its folders, the lowest floor first. */
export const floors = {
  'chaos/core': [
    ['baseline', 'cluster', 'settings'],
    ['faults', 'history', 'workloads'],
    ['experiment'],
    ['result'],
    ['metrics', 'safety'],
    ['plugin'],
    ['exploration', 'run'],
  ],
  'chaos/protocols': [['state', 'wire'], ['sql'], ['http', 'mysql', 'postgres', 'redis'], ['readers']],
  'chaos/systems': [
    ['system'],
    ['command', 'http', 'operations'],
    ['application', 'experiments'],
    ['database'],
    ['presets'],
    ['description'],
  ],
  // No kind and no oracle can ask for its source. A plan is pure, so it stands below all that starts a process or sends a request.
  'chaos/calls': [
    ['instruments'],
    ['cases'],
    ['judge'],
    ['findings'],
    ['kinds'],
    ['plan', 'fixes'],
    ['engine'],
    ['sources'],
  ],
  'chaos/calls/instruments': [
    ['code', 'http', 'state', 'trace'],
    ['changes', 'effects', 'rewind'],
    ['harness'],
    ['visibility'],
  ],
  'chaos/calls/kinds': [['attempts'], ['bursts', 'faults', 'races', 'start']],
  'chaos/calls/engine': [['entries'], ['origins'], ['replay']],
  'chaos/calls/sources/tests': [['plan', 'worker'], ['observe'], ['execute']],
  'chaos/kubernetes': [['environment'], ['description'], ['jobs'], ['commands']],
  'chaos/compose': [['description', 'docker']],
  'chaos/runner': [
    ['module', 'platforms', 'terminal'],
    ['leftovers', 'results', 'schedules', 'secrets'],
    ['probes', 'telemetry'],
    ['configuration'],
    ['baseline', 'plugins', 'production'],
    ['request'],
    ['reuse', 'shards'],
    ['run'],
  ],
  'chaos/search': [['coverage', 'loop'], ['runs'], ['search', 'seeds']],
  'chaos/serve': [['schedules', 'state'], ['serve'], ['page'], ['http']],
  'chaos/command': [['init', 'library', 'serve'], ['commands']],
};

/** Folders of experiments; what several share lies beside them. */
const suites = '(nodes|network|resources|distributed|byzantine)';

const either = (names) => `(${names.map((name) => name.replace(/[.]/g, '\\.')).join('|')})`;
const library = (names) => `^node_modules/${either(names)}`;

const borders = Object.entries(mayImport).map(([name, allowed]) => ({
  name: `border-of-${name.replace('/', '-')}`,
  severity: 'error',
  comment: `${name} may import ${allowed.length > 0 ? allowed.join(', ') : 'no other package'}`,
  // The test kit is made for tests as a whole; its own border holds all the same.
  from: { path: `^packages/${name}/src/`, ...(name === 'qflow/testkit' ? {} : { pathNot: forTests }) },
  to: { path: '^packages/[^/]+/[^/]+/src/', pathNot: `^packages/${either([name, ...allowed])}/src/` },
}));

const pureBorders = Object.entries(pureLibraries).map(([name, allowed]) => ({
  name: `libraries-of-${name.replace('/', '-')}`,
  severity: 'error',
  comment: `${name} is pure: it may use ${allowed.length > 0 ? allowed.join(', ') : 'no library'}`,
  from: { path: `^packages/${name}/src/`, pathNot: [...forTests, commands] },
  to: {
    path: '^node_modules/',
    ...(allowed.length > 0 ? { pathNot: `^node_modules/${either(allowed)}/` } : {}),
  },
}));

/** `chaos/calls/kinds` → `chaos/calls/src/kinds` */
export const sourceOf = (place) => place.split('/').toSpliced(2, 0, 'src').join('/');

const floorBorders = Object.entries(floors).flatMap(([place, all]) =>
  all
    .map((folders, floor) => ({
      name: `floor-of-${place.replaceAll('/', '-')}-${folders.join('-')}`,
      severity: 'error',
      comment: `${folders.join(' and ')} may import from the floors below, and not from each other`,
      from: { path: `^packages/${sourceOf(place)}/${either(folders)}/`, pathNot: forTests },
      to: {
        path: `^packages/${sourceOf(place)}/${either(all.slice(floor).flat())}/`,
        pathNot: `^packages/${sourceOf(place)}/$1/`,
      },
    }))
    // One folder alone on the top floor may import all others.
    .filter((_, floor) => all.slice(floor).flat().length > 1),
);

export default {
  forbidden: [
    ...borders,
    ...pureBorders,
    ...floorBorders,
    {
      name: 'pure-without-platform',
      severity: 'error',
      comment: 'time, randomness, files and sockets come from the ports',
      from: { path: `^packages/${either(Object.keys(pureLibraries))}/src/`, pathNot: [...forTests, commands] },
      to: { dependencyTypes: ['core'] },
    },
    {
      name: 'packages-meet-at-index',
      severity: 'error',
      comment: 'what a package does not export is its own',
      from: { path: '^packages/([^/]+/[^/]+)/src/' },
      to: {
        path: '^packages/[^/]+/[^/]+/src/',
        // Each entry of a package.json is an index of its own.
        pathNot: [
          '^packages/$1/src/',
          '^packages/[^/]+/[^/]+/src/(child/|compliance/|containers/|containers/agent/|processes/toxiproxy/|programs/|leftovers/|qflow/|readers/|results/|schedules/|secrets/|snapshots/|terminal/|testing/)?index\\.ts$',
        ],
      },
    },
    {
      name: 'packages-meet-by-name',
      severity: 'error',
      comment: 'another package is imported as @qflow/NAME, not by a path to it',
      from: { path: '^packages/([^/]+/[^/]+)/src/' },
      to: { path: '^packages/', pathNot: '^packages/$1/', dependencyTypes: ['local'] },
    },
    {
      name: 'host-libraries-at-the-host',
      severity: 'error',
      comment: 'a library behind a port does not cross it',
      from: { path: '^packages/', pathNot: ['^packages/qflow/node/', ...forTests] },
      to: { path: library(hostLibraries) },
    },
    {
      name: 'what-ships-harms-nothing',
      severity: 'error',
      comment: 'what harms a node lies in the program that experiments start, and `qflow` reaches none of it',
      from: { path: '^packages/qflow/node/src/main\\.ts$' },
      to: { path: '^packages/(chaos|qflow/target|qflow/testkit|world/simulation)/', reachable: true },
    },
    {
      name: 'environments-are-strangers',
      severity: 'error',
      comment: 'an environment knows no other; what several need lives in deployment, disks and containers',
      from: { path: '^packages/chaos/environments/src/([^/]+)/', pathNot: '\\.test\\.ts$' },
      to: {
        path: '^packages/chaos/environments/src/[^/]+/',
        pathNot: '^packages/chaos/environments/src/($1|disks|deployment|containers)/',
      },
    },
    {
      name: 'help-loads-little',
      severity: 'error',
      comment: 'every command loads these entries, and the core alone would double the time of `--help`',
      from: { path: '^packages/chaos/runner/src/(terminal|secrets)/index\\.ts$' },
      to: { path: '^packages/chaos/core/', reachable: true },
    },
    {
      name: 'proxies-load-no-driver',
      severity: 'error',
      comment: 'every proxy and sidecar loads this entry, so the readers of stores have their own',
      from: { path: '^packages/chaos/protocols/src/index\\.ts$' },
      to: { path: '^packages/chaos/protocols/src/[^/]+/(reader|rewinder)\\.ts$', reachable: true },
    },
    {
      name: 'platforms-are-plugins',
      severity: 'error',
      comment: 'only the list of built-in plugins knows a platform, and `job`, which is a command of one',
      from: {
        path: '^packages/chaos/(runner|command)/src/',
        pathNot: ['/runner/src/platforms/built-in\\.ts$', '/command/src/commands/job\\.ts$', ...forTests],
      },
      to: { path: '^packages/chaos/(compose|kubernetes)/' },
    },
    {
      name: 'names-decide-no-level',
      severity: 'error',
      comment: 'a guess from a name chooses cases and words hints; the judge goes by declarations and by behaviour',
      from: { path: '^packages/chaos/calls/src/judge/', pathNot: forTests },
      to: { path: '/calls/src/instruments/effects/guesses\\.ts$', reachable: true },
    },
    {
      name: 'only-the-judge-makes-notes',
      severity: 'error',
      comment: 'a kind records what has happened, and asks the judge',
      from: { path: '^packages/chaos/calls/src/', pathNot: ['/calls/src/judge/', ...forTests] },
      to: { path: '/calls/src/judge/notes\\.ts$' },
    },
    {
      name: 'targets-are-strangers',
      severity: 'error',
      comment: 'a target knows no other',
      from: { path: '^packages/qflow/target/src/([^/]+)/', pathNot: '\\.test\\.ts$' },
      to: { path: '^packages/qflow/target/src/[^/]+/', pathNot: '^packages/qflow/target/src/$1/' },
    },
    {
      name: 'experiments-are-strangers',
      severity: 'error',
      comment: 'an experiment is read on its own: what two share is a fault, a workload or a check',
      from: { path: `^packages/chaos/suites/src/${suites}/`, pathNot: ['\\.test\\.ts$', '/index\\.ts$'] },
      to: { path: `^packages/chaos/suites/src/${suites}/` },
    },
    {
      name: 'tests-are-not-shipped',
      severity: 'error',
      comment: 'what runs for users reaches neither tests nor what is made for tests',
      from: { path: '^packages/[^/]+/[^/]+/src/', pathNot: forTests },
      to: { path: [...forTests, library(['vitest', 'fast-check'])] },
    },
    {
      name: 'no-cycles',
      severity: 'error',
      comment: 'two files that need each other are one idea, or lack a third',
      from: { path: '^packages/' },
      to: { circular: true },
    },
    {
      name: 'no-orphans',
      severity: 'error',
      comment: 'a file that nothing reaches and that reaches nothing does nothing',
      from: { path: '^packages/[^/]+/[^/]+/src/', orphan: true, pathNot: ['/src/index\\.ts$', '\\.d\\.ts$'] },
      to: {},
    },
    {
      name: 'imports-exist',
      severity: 'error',
      comment: 'an import that resolves to nothing is checked by nothing',
      from: { path: '^packages/' },
      to: { couldNotResolve: true },
    },
  ],
  options: {
    // TypeScript 7 has no compiler API, without which the default parser silently sees no module at all.
    parser: 'swc',
    tsPreCompilationDeps: true,
    exclude: { path: '(^|/)(dist|fixtures)/' },
    doNotFollow: { path: 'node_modules' },
    enhancedResolveOptions: {
      exportsFields: ['exports'],
      conditionNames: ['source', 'import', 'node', 'default'],
      extensions: ['.ts', '.js', '.json'],
    },
  },
};
