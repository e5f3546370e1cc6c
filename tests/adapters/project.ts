import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { categoriesOf, findingsOf, resultSchema } from '@qflow/core';
import { onTestFinished } from 'vitest';
import { bundledCommand } from '../workspaces.ts';

export interface Project {
  /** It is copied for each test. */
  readonly folder: string;
  readonly command: readonly string[];
  /** As `--with` takes them. */
  readonly stores?: string;
  readonly variables?: Readonly<Record<string, string>>;
  /** Becomes its `node_modules`. */
  readonly modules?: string;
  /** A command that starts the tool. */
  readonly launcher?: readonly string[];
}

/** The means that the machine has to confine a worker. */
export type Means = 'sandbox' | 'landlock' | 'adapters';

/** Each other means fails, since the tool finds `false` in place of its program. */
export function withOnly(means: Means, project: Project): Project {
  const folder = mkdtempSync(join(tmpdir(), 'broken-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const name of { sandbox: [], landlock: ['unshare'], adapters: ['unshare', 'python3'] }[means])
    symlinkSync('/bin/false', join(folder, name));
  return {
    ...project,
    variables: { ...project.variables, PATH: `${folder}:${project.variables?.PATH ?? process.env.PATH}` },
  };
}

/** A copy of a project, in which one test runs `qflow-chaos test`. */
export function copyOf({ folder, command, stores, variables, modules, launcher = [] }: Project) {
  const place = mkdtempSync(join(tmpdir(), 'tests-'));
  onTestFinished(() => rmSync(place, { recursive: true, force: true }));
  const cwd = join(place, 'project');
  cpSync(folder, cwd, { recursive: true });
  if (modules !== undefined) symlinkSync(modules, join(cwd, 'node_modules'));
  const ofShell = Object.entries(process.env).filter(([name]) => !/^(VITEST|TINYPOOL|NODE_ENV$|TEST$)/.test(name));
  const env = { ...Object.fromEntries(ofShell), XDG_STATE_HOME: place, ...variables };
  let runs = 0;

  function start(...flags: readonly string[]) {
    const out = join(place, `run-${++runs}`);
    const words = ['test', ...flags, ...(stores ? ['--with', stores] : []), '--out', out, '--', ...command];
    const [program, ...rest] = [...launcher, process.execPath, bundledCommand, ...words];
    const child = spawn(program!, rest, { cwd, env });
    let said = '';
    for (const stream of [child.stdout, child.stderr]) stream.setEncoding('utf8').on('data', (part) => (said += part));
    const ended = once(child, 'close').then(([status]) => ({ status, said, out, ...resultIn(out) }));
    // After a signal the tool still writes its result, which must precede the removal of the folder.
    onTestFinished(async () => {
      child.kill();
      await ended;
    });
    return { child, ended, said: () => said };
  }
  const again = (finding: string) => ranWith(process.execPath, bundledCommand, 'again', finding, '--in', place);
  /** Runs a printed command in a shell. */
  const paste = (line: string) =>
    ranWith('sh', '-c', line.replace('qflow-chaos', '"$0" "$1"'), process.execPath, bundledCommand);
  function ranWith(program: string, ...words: readonly string[]) {
    const { status, stdout, stderr } = spawnSync(program, words, { cwd, env, encoding: 'utf8' });
    return { status, said: stdout + stderr };
  }
  return { cwd, start, again, paste, run: (...flags: readonly string[]) => start(...flags).ended };
}

/** The last lines of each runner, where a test has failed. */
const FAILED = /^.*(\b[1-9]\d* (failed|failing|errors?\b)|\b(fail|cancelled) [1-9]|^FAILED).*$/gm;

const workerLogsIn = (out: string): readonly string[] =>
  ['races', 'calls', 'races+calls']
    .flatMap((suite) =>
      ['', 'worker-2'].map((worker) => join(out, suite, 'tests', worker, 'deployment/logs/worker.log')),
    )
    .flatMap((path) => (existsSync(path) ? readFileSync(path, 'utf8') : []));

export function resultIn(out: string) {
  const path = join(out, 'result.json');
  const result = existsSync(path) ? resultSchema.parse(JSON.parse(readFileSync(path, 'utf8'))) : undefined;
  const details = result === undefined ? [] : categoriesOf(result).flatMap((one) => one.details);
  const findings = details.flatMap(({ checks }) => checks.flatMap(findingsOf));
  return {
    result,
    /** The cause, or else the outcome, by name. */
    endpoints: Object.fromEntries(result?.endpoints?.map(({ name, outcome, cause }) => [name, cause ?? outcome]) ?? []),
    failures: findings.filter(({ onlyWarns }) => !onlyWarns),
    warnings: details.flatMap(({ warnings = [] }) => warnings.flatMap(findingsOf)),
    cases: details.flatMap(({ cases = [] }) => cases.map(({ name }) => name)),
    leftOut: details.flatMap(({ leftOut = [] }) => leftOut.map(({ what, why }) => `${what}: ${why}`)).join('\n'),
    tests: details[0]?.tests,
    /** A test that fails in a worker decides nothing for the tool. It shows here whether a pause has disturbed it. */
    failedInWorkers: workerLogsIn(out).flatMap((log) => log.match(FAILED) ?? []),
  };
}
