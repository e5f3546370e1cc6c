import { execFileSync } from 'node:child_process';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { type BuildOptions, buildSync } from 'esbuild';
import { describe, expect, test } from 'vitest';
import { modulesOf, type PackageSet } from '../node/packages.ts';
import { runnerCompliance, serverCompliance } from './compliance.ts';
import { covered, type Setup } from './covered.ts';

const COMPILER = {
  allowJs: true,
  noCheck: true,
  module: 'commonjs',
  target: 'es2015',
  sourceMap: true,
  outDir: 'dist',
  types: [],
};
const COMMONJS = { 'package.json': '{}', 'tsconfig.json': JSON.stringify({ compilerOptions: COMPILER }) };

function edit(root: string, name: string, change: (text: string) => string): void {
  writeFileSync(join(root, name), change(readFileSync(join(root, name), 'utf8')));
}

const importing = (name: string) => (root: string) => edit(root, 'app.js', (text) => text.replace('changed.js', name));

/** Keeps each line in its place. */
function toCommonJs(root: string): void {
  for (const name of ['changed.js', 'app.js', 'main.js', 'suite.js']) {
    edit(root, name, (text) => {
      const names = [...text.matchAll(/^export (?:async )?\S+ (\w+)/gm)].map(([, one]) => one);
      const code = text
        .replace(/^export /gm, '')
        .replace(/^import (.*) from '(?:node:)?(.*)';/gm, "const $1 = require('$2');");
      return `${code}module.exports = { ${names} };\n`;
    });
  }
}

const commonJs = { files: COMMONJS, prepare: toCommonJs };
const typed = { extension: 'ts', files: COMMONJS, prepare: importing('changed') } as const;
const compiled: Partial<Setup> = {
  ...typed,
  prepare: (cwd) => execFileSync(process.execPath, ['node_modules/.bin/tsc'], { cwd }),
};
const bundled = (options: BuildOptions): Partial<Setup> => ({
  ...typed,
  prepare: (absWorkingDir) =>
    buildSync({ absWorkingDir, entryPoints: ['main.js'], outdir: 'dist', bundle: true, platform: 'node', ...options }),
});
const withJest = (jest: object, more: Partial<Setup> = commonJs): Partial<Setup> => ({
  ...more,
  files: {
    ...COMMONJS,
    'package.json': JSON.stringify({ jest: { testEnvironment: 'node', testRegex: 'suite.js', ...jest } }),
    'second-suite.js': "require('./suite.js');",
  },
});
const withVitest: Partial<Setup> = {
  ...typed,
  files: { 'vitest.config.js': "export default { test: { globals: true, include: ['suite.js'] } };" },
};

describe.each(['node20', 'node22', 'node24', 'node26'] as const)('on %s', (version) => {
  const node =
    (words: string, more: Partial<Setup> = {}, set: PackageSet = 'compilers') =>
    async (): Promise<Setup> => {
      const PATH = `${join(await modulesOf(version), '.bin')}:${process.env.PATH}`;
      return {
        extension: 'js',
        command: words.split(' '),
        modules: await modulesOf(set),
        variables: { PATH: `node_modules/.bin:${PATH}` },
        ...more,
      };
    };
  const script = (code: string) => node('node script.js', { ...commonJs, files: { ...COMMONJS, 'script.js': code } });

  serverCompliance('ES modules', node('node main.js'));
  serverCompliance('CommonJS', node('node main.js', commonJs));
  serverCompliance('tsc with downlevelled async', node('node dist/main.js', compiled));
  serverCompliance('a bundle', node('node --enable-source-maps dist/main.js', bundled({ sourcemap: 'inline' })));
  serverCompliance('a minified bundle', node('node dist/main.js', bundled({ sourcemap: true, minify: true })));
  serverCompliance('ts-node', node('ts-node -T main.js', typed));
  serverCompliance('tsx with CommonJS', node('tsx main.js', typed));
  serverCompliance('tsx with ES modules', node('tsx main.js', { ...typed, files: {} }));
  if (version !== 'node20')
    serverCompliance('stripped types', node('node main.js', { extension: 'ts', prepare: importing('changed.ts') }));
  serverCompliance('c8', node('c8 node main.js'));
  serverCompliance('nyc', node('nyc --cache=false node main.js', commonJs));
  serverCompliance(
    'a cluster',
    script("const all = require('cluster'); all.isPrimary ? all.fork() : require('./main.js')"),
  );
  serverCompliance(
    'a cache of compiled code',
    script(
      "const all = require('module'); all.enableCompileCache?.(); require('./main.js'); all.flushCompileCache?.()",
    ),
  );
  serverCompliance('a thread', script("new (require('worker_threads').Worker)('./main.js')"));
  serverCompliance(
    'a blocked parent',
    script("require('./app.js'); require('child_process').execSync('node main.js', { stdio: 'inherit' })"),
  );

  for (const set of ['oldest', 'previous', 'newest'] as const)
    runnerCompliance(`the ${set} Jest`, node('jest', withJest({}), set), 2);
  runnerCompliance('Jest without a transform', node('jest', withJest({ transform: {} }), 'previous'), 2);
  runnerCompliance('Jest with its coverage', node('jest --coverage', withJest({}), 'newest'), 2);
  runnerCompliance('ts-jest', node('jest', withJest({ preset: 'ts-jest/presets/js-with-ts' }, typed), 'previous'), 2);
  for (const set of ['previous', 'newest'] as const) {
    runnerCompliance(`the ${set} Vitest`, node('vitest run', withVitest, set));
    runnerCompliance(`the ${set} Vitest with threads`, node('vitest run --pool threads', withVitest, set));
  }
  runnerCompliance('Mocha', node('mocha --timeout 0 suite.js', {}, 'newest'));
  runnerCompliance(
    'Mocha after a restart of the counters',
    node(
      'mocha --timeout 0 suite.js',
      {
        prepare: (root) =>
          edit(
            root,
            'suite.js',
            (text) => `${text}for (let at = 0; at < 4000; at++) eval('1+' + at); (await import('vm')).createContext();`,
          ),
      },
      'newest',
    ),
  );
  runnerCompliance(
    'node:test',
    node('node --test suite.js', {
      prepare: (root) =>
        edit(root, 'suite.js', (text) => `import { it } from 'node:test';\n${text.replace('globalThis.', '')}`),
    }),
  );

  const PLAIN = "require('./changed.js').plain();";
  test.each([
    ['an exit', `${PLAIN} process.exit()`, 'plain'],
    ['an uncaught error', `${PLAIN} throw new Error()`, 'plain'],
    ['an exit handler', `process.on('exit', () => { ${PLAIN} })`, 'plain'],
    ['a debugger statement', `debugger; ${PLAIN}`, 'plain'],
    [
      'mocked files and timers',
      `${PLAIN} for (const all of [require('fs'), globalThis]) for (const name in all) if (/Sync|Timeout/.test(name)) all[name] = () => {}`,
      'plain',
    ],
    [
      'a killed child',
      `if (process.send) { ${PLAIN} process.send(1); for (;;); } require('child_process').fork(__filename).on('message', function () { this.kill() })`,
      'plain',
    ],
    [
      'a transform without a map',
      `require.extensions['.js'] = (one, file) => one._compile('\\n' + require('fs').readFileSync(file), file); ${PLAIN}`,
      'blind',
    ],
    [
      'another reader of the counters',
      `const other = new (require('inspector/promises').Session)(); other.connect(); ${PLAIN} other.post('Profiler.takePreciseCoverage').catch(() => {})`,
      'blind',
    ],
  ])('a script with %s loses no function in silence', async (_, code, told) => {
    const { start, take } = covered(await script(code)());
    const { said } = await start().ended;

    expect(take(), said).toEqual([told]);
  });

  test('an installed copy of a changed file is told, and no other file of a library', async () => {
    const { root, loaded, start, take } = covered(
      await script("require('./lib/node_modules/' + require('path').basename(__dirname) + '/app.js')")(),
    );
    const copy = join(root, 'lib/node_modules', basename(root));
    for (const name of ['app.js', 'changed.js']) cpSync(join(root, name), join(copy, name));
    await start().ended;

    expect(take()).toEqual([]);
    expect([...loaded]).toEqual([join(root, 'script.js'), join(copy, 'changed.js')]);
  });

  test('a process that does not answer is blind', async () => {
    const { start, take } = covered(await script(`${PLAIN} console.log('port 1'); for (;;);`)(), 50);
    await start().port();

    expect(take()).toEqual(['blind']);
  });
});
