import { spawnSync } from 'node:child_process';
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { isSupported } from '../../scripts/node-version.cjs';
import { installPackage } from '../acceptance/install.ts';
import { deadLinks, pagesBelow } from '../support/links.ts';
import { root } from '../workspaces.ts';

/** A user's own program: their experiment, run on virtual time. */
const program = `
import { ChaosTestSuite, checkers, crash, experiment, memoryPlace, qflow, register, settingsSchema, simulation, when } from 'qflow-chaos';
import { completedOperations } from 'qflow-chaos/checkers';
import { processes } from 'qflow-chaos/environments';

const mine = experiment({
  name: 'nodes/mine',
  question: 'Does a leader take acknowledged writes with it?',
  expectation: 'Every acknowledged write is still there.',
  cluster: { nodes: 4 },
  workload: register({ keys: 2, ratePerSecond: 20 }),
  harmMs: 3_000,
  timeline: [when('proposal-half-sent', crash({ nodes: 'leader' }), { afterMs: 500 })],
  recovery: { withinMs: 10_000 },
  checks: [checkers.linearizable(), completedOperations({ atLeast: 10, phase: 'harm' })],
});
const suite = new ChaosTestSuite({
  catalogue: [mine],
  names: [],
  environment: simulation(),
  target: qflow(),
  settings: settingsSchema.parse({}),
  seed: 1,
  runId: 'mine',
  place: memoryPlace(),
  reporters: [],
  version: '1',
});
const { nodeFailure } = await suite.run();
for (const { id, verdict } of nodeFailure.details) console.log(id, verdict);
console.log(processes().name);
`;

const settings = {
  compilerOptions: {
    strict: true,
    exactOptionalPropertyTypes: true,
    noUncheckedIndexedAccess: true,
    skipLibCheck: false,
    module: 'nodenext',
    target: 'es2025',
    types: ['node'],
    rewriteRelativeImportExtensions: true,
  },
  files: ['program.ts', 'own-plugin/plugin.ts'],
};

/** An empty project outside this checkout, where the one packed file is installed. */
let project: string;
let installation: string;

beforeAll(() => {
  project = mkdtempSync(join(tmpdir(), 'qflow-package-'));
  installation = installPackage(project);
});
afterAll(() => rmSync(project, { recursive: true, force: true }));

/** Resolves with all that a program wrote. */
function run(program: string, args: readonly string[], cwd = project): string {
  const { status, stdout, stderr } = spawnSync(program, args, { cwd, encoding: 'utf8' });
  expect({ status, said: status === 0 ? '' : stdout + stderr }).toEqual({ status: 0, said: '' });
  return stdout + stderr;
}

test('one file installs at most 5 packages and 30 MB, and npm warns of nothing', () => {
  const files = readdirSync(join(project, 'node_modules'), { recursive: true, encoding: 'utf8' });
  const bytes = files.reduce((sum, file) => sum + statSync(join(project, 'node_modules', file)).size, 0);

  expect(readdirSync(project).filter((file) => file.endsWith('.tgz'))).toHaveLength(1);
  expect(files.filter((file) => file.endsWith('.whl'))).toEqual([]);
  expect(installation).not.toMatch(/warn/i);
  expect(Number(/added (\d+) packages/.exec(installation)?.[1])).toBeLessThanOrEqual(5);
  expect(bytes).toBeLessThan(30e6);
});

test('every link in the package leads to a file and a heading in the package', () => {
  const installed = join(project, 'node_modules/qflow-chaos');
  const pages = pagesBelow(installed);

  expect(pages).toEqual(expect.arrayContaining(['README.md', 'CHANGELOG.md', 'examples/README.md']));
  expect(pages.filter((page) => /^(docs\/inside\/|ARCHITECTURE|CONTRIBUTING)/.test(page))).toEqual([]);
  expect(pages.flatMap((page) => deadLinks(installed, page).map((link) => `${page}: ${link}`))).toEqual([]);
});

test('the package offers every name that its pages import from this project', () => {
  const installed = join(project, 'node_modules/qflow-chaos');
  const imports = pagesBelow(installed).flatMap((page) => [
    ...readFileSync(join(installed, page), 'utf8').matchAll(/import \{([^}]*)\} from '(@?qflow[^']*)'/g),
  ]);
  // The compliance suites load only inside Vitest.
  const lines = imports
    .filter(([, , from]) => from !== 'qflow-chaos/compliance')
    .flatMap(([, names = '', from]) =>
      (names.replaceAll(/\b(type|as) \w+/g, '').match(/\w+/g) ?? []).map((name) => ({ name, from })),
    )
    .map(({ name, from }, index) => `import { ${name} as name${index} } from '${from}';`);

  expect(lines).not.toEqual([]);
  run(process.execPath, ['--input-type=module', '--eval', lines.join('\n')]);
});

const commands = ['qflow-chaos', 'qflow-check', 'qflow'];

test.for(commands)('%s starts', (command) => {
  expect(run('npx', [command, '--help'])).toContain(command);
});

test('it lists the experiments that the sources have', () => {
  const listed = run('npx', ['qflow-chaos', 'list']);

  expect(listed).toContain('nodes/leader-failure');
  expect(listed).toBe(run(process.execPath, [join(root, 'packages/chaos/command/dist/main.js'), 'list']));
});

test.for(commands)('%s tells an older Node.js in one line which version it needs', (command) => {
  const older = 'data:text/javascript,Object.defineProperty(process, "versions", { value: { node: "18.20.8" } })';
  const file = join(project, 'node_modules/.bin', command);
  const { status, stdout, stderr } = spawnSync(process.execPath, ['--import', older, file, '--help'], {
    encoding: 'utf8',
  });

  expect({ status, stdout, stderr }).toEqual({
    status: 2,
    stdout: '',
    stderr: `${command} needs Node.js 26 or newer; this is 18.20.8.\n`,
  });
});

test('the package asks for Node.js 26, and a command also starts on that of the wheel', () => {
  const { engines } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));

  expect(engines.node).toBe('>=26');
  expect(['18.20.8', '20.20.2', '22.20.0', '24.14.1'].filter(isSupported)).toEqual([]);
  expect(['24.19.0', '26.0.0', '100.0.0'].filter((version) => !isSupported(version))).toEqual([]);
});

test('a strict TypeScript program compiles against it, and runs an experiment of its own', () => {
  for (const types of ['@types/node', 'undici-types']) {
    mkdirSync(join(project, 'node_modules/@types'), { recursive: true });
    symlinkSync(join(root, 'node_modules', types), join(project, 'node_modules', types));
  }
  cpSync(join(root, 'examples/own-plugin'), join(project, 'own-plugin'), { recursive: true });
  writeFileSync(join(project, 'program.ts'), program);
  writeFileSync(join(project, 'tsconfig.json'), JSON.stringify(settings));

  run(process.execPath, [join(root, 'node_modules/typescript/bin/tsc')]);

  expect(run(process.execPath, ['program.js'])).toBe('nodes/mine pass\nprocesses\n');
});

test('init names the JSON Schema in the package', () => {
  run('npx', ['qflow-chaos', 'init']);

  expect(readFileSync(join(project, 'chaos.yaml'), 'utf8')).toContain('$schema=./node_modules/qflow-chaos/dist/');
});

test('init reads an OpenAPI document with the libraries in the package', () => {
  run('npx', ['qflow-chaos', 'init', 'api.yaml', '--openapi', join(root, 'tests/openapi/shop.yaml')]);

  expect(readFileSync(join(project, 'api.yaml'), 'utf8')).toContain('delete-card: DELETE /api/cards/{card.id}');
});

test('a module in TypeScript is a system to test, and the page about it is there', () => {
  const system = `const start: string = 'node server.mjs {port}';
export default httpSystem({ nodes: 1, start, read: 'GET /{key}', write: 'PUT /{key} {value}' });`;
  writeFileSync(join(project, 'target.ts'), `import { httpSystem } from 'qflow-chaos';\n${system}\n`);

  const plan = run('npx', ['qflow-chaos', 'run', 'nodes/acknowledged-writes', '--target', 'target.ts', '--dry-run']);

  expect(plan).toContain('start: node server.mjs 20000');
  expect(readdirSync(join(project, 'node_modules/qflow-chaos/docs/testing'))).toContain('getting-started.md');
});

test("the compliance suite starts its test system in a user's environment", () => {
  symlinkSync(join(root, 'node_modules/vitest'), join(project, 'node_modules/vitest'));
  writeFileSync(
    join(project, 'lab.test.js'),
    `import { processes } from 'qflow-chaos';
    import { environmentCompliance } from 'qflow-chaos/compliance';
    environmentCompliance('lab', () => ({ ...processes(), name: 'lab' }));`,
  );

  expect(
    run(process.execPath, ['node_modules/vitest/vitest.mjs', 'run', 'lab.test.js', '-t', 'deploys a cluster']),
  ).toMatch(/Tests.*1 passed/);
});

test('the plugin of the manual runs as it is printed', () => {
  const [, source = ''] =
    /```ts\n([\s\S]*?)```/.exec(readFileSync(join(root, 'docs/testing/extending.md'), 'utf8')) ?? [];
  writeFileSync(join(project, 'mine.ts'), source);
  writeFileSync(join(project, 'mine.yaml'), '{ plugins: [./mine.ts], environment: simulation, seed: 1 }');

  expect(run('npx', ['qflow-chaos', 'run', 'checkout', '--config', 'mine.yaml'])).toContain('pass checkout/long-gc');
});
