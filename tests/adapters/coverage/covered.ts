import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  cpSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { adapterVariables, type CoverageLine, CoverageLog, type TestSettings } from '@qflow/adapters';
import { expect, onTestFinished } from 'vitest';

export interface Setup {
  readonly extension: 'js' | 'ts' | 'py';
  readonly command: readonly string[];
  readonly variables?: Readonly<Record<string, string>>;
  /** Becomes its `node_modules`. */
  readonly modules?: string;
  /** Further files, by name. */
  readonly files?: Readonly<Record<string, string>>;
  prepare?(root: string): unknown;
}

/** A copy of the application in `node/` or `python/`, of which the file `changed` has changed. */
export function covered({ extension, command, variables, modules, files, prepare }: Setup, timeoutMs = 60_000) {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'coverage-')));
  onTestFinished(() => rmSync(root, { recursive: true, force: true, maxRetries: 3 }));
  cpSync(join(import.meta.dirname, extension === 'py' ? 'python' : 'node'), root, { recursive: true });
  const changed = join(root, `changed.${extension}`);
  if (extension === 'ts') {
    renameSync(join(root, 'changed.js'), changed);
    // A compiler drops these lines, so the others move.
    writeFileSync(changed, `interface Größe {\n  a: '😀';\n}\n\n${readFileSync(changed, 'utf8')}`);
  }
  for (const [name, text] of Object.entries({ 'package.json': '{ "type": "module" }', ...files }))
    writeFileSync(join(root, name), text);
  if (modules !== undefined) symlinkSync(modules, join(root, 'node_modules'));
  prepare?.(root);
  const stacksFile = join(root, 'stacks');
  const log = new CoverageLog(stacksFile, timeoutMs);
  const coverage = { logFile: log.path, service: 'api', root, files: [changed] };
  const source = readFileSync(changed, 'utf8').split('\n');
  const loaded = new Set<string>();

  function start(tests?: TestSettings) {
    const own = { PATH: process.env.PATH, TMPDIR: root, ...variables };
    const env = {
      ...own,
      ...adapterVariables({ directory: root, stacksFile, coverage, ...(tests && { tests }) }, own),
    };
    const child = spawn(command[0]!, command.slice(1), { cwd: root, env, detached: true });
    let said = '';
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (part) => (said += part));
    const ended = once(child, 'close').then(([status]) => ({ status, said }));
    async function kill() {
      if (child.exitCode === null && child.signalCode === null) process.kill(-child.pid!, 'SIGKILL');
      await ended;
    }
    onTestFinished(kill);
    async function port() {
      await expect.poll(() => said, { timeout: 90_000 }).toMatch(/port \d+\n/);
      return Number(/port (\d+)/.exec(said)![1]);
    }
    return { ended, kill, port };
  }

  function nameOf(line: CoverageLine): string[] {
    if ('isBlind' in line) return ['blind'];
    if ('file' in line) return [/(?:\/\*|#) (\w+)/.exec(source[line.line - 1] ?? '')?.[1] ?? `line ${line.line}`];
    loaded.add(line.loaded);
    return [];
  }
  return { root, changed, log, loaded, start, take: () => [...new Set(log.take().flatMap(nameOf))].sort() };
}
