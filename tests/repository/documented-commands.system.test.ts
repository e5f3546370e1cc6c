import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { main } from '../../packages/chaos/command/src/command.ts';
import { root } from '../workspaces.ts';

vi.setConfig({ testTimeout: 120_000, hookTimeout: 240_000 });

interface Ran {
  readonly exitCode: number;
  readonly said: string;
}

/** Where readers stand: two simulated runs lie there, and the files that the pages name. */
let place: string;

beforeAll(async () => {
  place = mkdtempSync(join(tmpdir(), 'documented-'));
  for (const file of ['chaos.yaml', 'unsynced.yaml', 'mended.yaml']) {
    cpSync(join(root, 'examples/own-service', file), join(place, file));
  }
  cpSync(join(root, 'examples/race/chaos.yaml'), join(place, 'application.yaml'));
  writeFileSync(join(place, 'proxies.json'), '[]');
  writeFileSync(join(place, 'tests.yaml'), 'target: { services: { db: postgres }, tests: { run: pytest } }');
  writeFileSync(join(place, 'chaos-baseline.yaml'), '');
  const author = ['-c', 'user.name=test', '-c', 'user.email=test@example.org'];
  for (const line of [
    'init --quiet',
    'commit --allow-empty --message Start',
    'update-ref refs/remotes/origin/main HEAD',
  ])
    execFileSync('git', [...author, ...line.split(' ')], { cwd: place });
  for (const seed of [1, 2]) {
    const made = await ran(['run', 'nodes/multiple-failures', '--env', 'simulation', '--seed', String(seed)]);
    expect(made).toMatchObject({ exitCode: 0 });
  }
});
afterAll(() => rmSync(place, { recursive: true, force: true }));

async function ran(words: readonly string[]): Promise<Ran> {
  let said = '';
  let end: (signal: 'SIGINT') => void = () => undefined;
  const write = (text: string): void => {
    said += text;
    // The proxy serves until somebody ends it.
    if (text.startsWith('Speaks ')) setImmediate(() => end('SIGINT'));
  };
  const exitCode = await main(words, {
    // A halt of a test must not reach the other runs of this machine.
    environment: {
      PATH: process.env.PATH,
      QFLOW_CHAOS_HALT_SCOPE: 'state',
      XDG_STATE_HOME: mkdtempSync(join(place, 'state-')),
    },
    workingDirectory: place,
    colors: false,
    columns: () => undefined,
    out: write,
    error: write,
    onSignal(listener) {
      end = listener;
      return () => undefined;
    },
  });
  return { exitCode, said };
}

const pages = [
  'README.md',
  'docs/qflow/testing.md',
  ...readdirSync(join(root, 'docs/testing'), { recursive: true, encoding: 'utf8' })
    // tests/acceptance/ runs the tutorial as it stands.
    .filter((file) => file.endsWith('.md') && file !== 'tutorial.md')
    .map((file) => join('docs/testing', file)),
];

/** Lines of shell blocks, and commands within a sentence. */
function commandsIn(page: string): string[] {
  const text = readFileSync(join(root, page), 'utf8');
  const blocks = [...text.matchAll(/^```sh\n([\s\S]*?)^```/gm)].flatMap(([, block = '']) => block.trim().split('\n'));
  const inline = [...text.matchAll(/`((?:npx |qflow-chaos |npm )[^`\n]+)`/g)].map(([, command = '']) => command);
  return [...blocks, ...inline].flatMap((line) => line.replace(/ +#.*$/, '').split(' && '));
}

const commands = [...new Set(pages.flatMap(commandsIn).map((command) => command.replace(/^npx /, '')))].sort();

const scriptsOf = (folder: string): Readonly<Record<string, string>> =>
  JSON.parse(readFileSync(join(root, folder, 'package.json'), 'utf8')).scripts;

/** What examples.quiet.long.test.ts and package.system.test.ts run as it stands. Benches take minutes: pages.test.ts looks that they are there. */
const examples = readdirSync(join(root, 'examples'), { withFileTypes: true })
  .filter((entry) => existsSync(join(root, 'examples', entry.name, 'package.json')))
  .flatMap(({ name }) => Object.entries(scriptsOf(join('examples', name))))
  .flatMap(([name, script]) => [`npm run ${name}`, script]);
const isRunElsewhere = (command: string): boolean =>
  examples.includes(command) ||
  // tests/clusters/ runs it on CometBFT.
  command.includes(' two-twins.yaml ') ||
  /^(npm (ci|test|pack|run (build|test:all|bench -- .+))|(npm|pip|uv tool) install .+)$/.test(command);

/** The words that `qflow-chaos` gets; npm's scripts lead to it. */
function wordsOf(command: string): string[] {
  const [, script = 'start', more = ''] = /^npm (?:run (\S+)|start)(?: -- (.*))?$/.exec(command) ?? [];
  const line = command.startsWith('npm ')
    ? `${scriptsOf('.')[script]?.replace(/^.*main\.js/, 'qflow-chaos')} ${more}`
    : command;
  const [program, ...words] = [...line.matchAll(/"([^"]*)"|(\S+)/g)].map(([, quoted, word = '']) => quoted ?? word);
  expect(program, command).toBe('qflow-chaos');
  return words;
}

/** The same words, made cheap and harmless: runs are only planned, and nothing listens beyond this machine. */
function inPlaceOf(words: readonly string[]): string[] {
  const [run = ''] = readdirSync(join(place, 'results')).filter((name) => !['history', '.gitignore'].includes(name));
  const needsApplication = words.some((word) => /^(races|calls|startup)\b/.test(word));
  const filled = words.map((word) =>
    word
      .replace(/^results\/RUN\/.*\.json$/, `results/${run}/nodes/multiple-failures/run.json`)
      .replace('0.0.0.0', '127.0.0.1')
      .replace('chaos.yaml', needsApplication ? 'application.yaml' : 'chaos.yaml')
      .replace(/^--try$/, '--details')
      .replace(/^EXPERIMENT$/, 'nodes/acknowledged-writes')
      .replace(/^FILE$/, 'chaos.yaml')
      .replace('COMMAND', 'run'),
  );
  if (words.join(' ') === 'merge') return ['merge', '--help'];
  if (words[0] === 'test') {
    const file = words.includes('--with') ? [] : ['tests.yaml'];
    return ['test', ...file, '--dry-run', ...filled.slice(1).filter((word) => word !== 'chaos.yaml')];
  }
  if (words[0] === 'proxy') return [...filled, '--port', '0'];
  if (words[0] === 'init') return [...filled, 'another.yaml'];
  if (words[0] === 'explore')
    return ['explore', 'nodes/multiple-failures', '--for', '1ms', '--seed', '1', '--no-shrink'];
  // It runs these words in a process of its own.
  if (words[0] === 'coverage') return ['run', ...filled.slice(1), '--dry-run'];
  if (words.includes('--seeds')) {
    return ['run', 'nodes/multiple-failures', '--env', 'simulation', '--seeds', '1..1'];
  }
  return (words[0] === 'run' || words[0] === 'serve') && !words.includes('--dry-run') && !words.includes('--help')
    ? [...filled, '--dry-run']
    : filled;
}

test.each(commands.filter((command) => !isRunElsewhere(command)))('%s', async (command) => {
  const words = inPlaceOf(wordsOf(command));
  const { exitCode, said } = await ran(words);

  expect(said).not.toBe('');
  // A run that passes has nothing to shrink or repeat, and not every machine has namespaces.
  if (words[0] === 'shrink') expect(said).toContain('there is nothing to shrink');
  else if (words[0] === 'again') expect(said).toContain('no result in results has the finding');
  else expect(words[0] === 'doctor' && exitCode === 3 ? 0 : exitCode, said).toBe(0);
});
