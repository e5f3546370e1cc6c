import { type ChildProcess, type SpawnOptions, spawn } from 'node:child_process';
import { closeSync } from 'node:fs';
import type { ProcessIdentity } from '@qflow/core';
import { findProgram } from './find-program.ts';
import { identityOf, identityText } from './identity.ts';
import { frameworkVariable, markVariable } from './marks.ts';
import { openTag, tagVariable, tagWrapper } from './tags.ts';

/** A process that the framework started. */
export interface SpawnedProcess {
  readonly identity: ProcessIdentity;
  readonly child: ChildProcess;
  /** Resolves once it has ended. Never rejects. */
  readonly exited: Promise<ProcessExit>;
}

export interface ProcessExit {
  readonly exitCode: number | null;
  readonly signal: NodeJS.Signals | null;
}

/** Only the parent of a process learns its exit code, and a daemon has left its parent. */
export const describeExit = ({ exitCode, signal }: ProcessExit): string =>
  `it ended with ${signal ?? (exitCode === null ? 'an unknown exit code' : `exit code ${exitCode}`)}`;

export interface SpawnRequest {
  readonly executable: string;
  readonly arguments: readonly string[];
  /** Added to the few variables that every program may expect; nothing else of ours is inherited. */
  readonly environment: Readonly<Record<string, string>>;
  /** False: not even those few. */
  readonly inherits?: boolean;
  /** Where it is started; absent: where this process runs. */
  readonly directory?: string;
  /** The deployment that the process belongs to and ends with; absent for one that has to outlive it. */
  readonly mark?: string;
  /** A number that its descendants inherit, by which they are found. */
  readonly tag?: string;
  readonly stdio: NonNullable<SpawnOptions['stdio']>;
}

/** A program that cannot be started. */
export class SpawnFailed extends Error {
  override readonly name = 'SpawnFailed';
  readonly code: string;

  constructor(executable: string, code: string) {
    super(`Cannot start ${executable}: ${code}`);
    this.code = code;
  }
}

/** A variable that holds `NODE_OPTIONS` for nodes of which V8 counts what runs. */
export const coverageOptions = 'QFLOW_CHAOS_COVERAGE_OPTIONS';

/**
 * Starts a program without a shell, in a session of its own: Ctrl-C reaches the framework alone, which heals and then
 * ends what it started.
 * @throws SpawnFailed
 */
export async function spawnProcess(request: SpawnRequest): Promise<SpawnedProcess> {
  const [executable = '', ...words] = [...wrapperOf(request), request.executable, ...request.arguments];
  const { stdio, tag } = request;
  const standard = typeof stdio === 'string' ? [stdio, stdio, stdio] : stdio;
  const tagged = tag === undefined ? [] : openTag(tag);
  const child = spawn(executable, words, {
    stdio: [...standard, ...tagged],
    detached: true,
    ...(request.directory === undefined ? {} : { cwd: request.directory }),
    env: {
      ...(request.inherits === false ? {} : inherited()),
      ...request.environment,
      ...(request.tag === undefined ? {} : { [tagVariable]: request.tag }),
      ...(request.mark === undefined
        ? {}
        : {
            // Without spaces and line breaks, which not every system hands on as they are.
            [markVariable]: encodeURIComponent(request.mark),
            [frameworkVariable]: encodeURIComponent(ownIdentity()),
          }),
    },
  });
  for (const descriptor of tagged) closeSync(descriptor);
  const exited = new Promise<ProcessExit>((resolve) => {
    child.once('exit', (exitCode, signal) => resolve({ exitCode, signal }));
  });
  // Without a pid the 'error' event is still to come; later ones, such as a signal not delivered, change nothing.
  if (child.pid === undefined) {
    const error = await new Promise<NodeJS.ErrnoException>((resolve) => child.once('error', resolve));
    throw new SpawnFailed(request.executable, error.code ?? error.message);
  }
  child.on('error', () => undefined);
  const identity = identityOf(child.pid);
  if (identity === null) {
    throw new SpawnFailed(request.executable, 'it was gone at once');
  }
  return { identity, child, exited };
}

/** A missing program gets no wrapper, so that the system's own error names it. */
function wrapperOf({ tag, executable, environment, directory }: SpawnRequest): readonly string[] {
  const path = environment.PATH ?? process.env.PATH;
  return tag === undefined || findProgram(executable, path, directory) === undefined ? [] : tagWrapper(tag);
}

function ownIdentity(): string {
  const own = identityOf(process.pid);
  return own === null ? '' : identityText(own);
}

/** The few variables that every program may expect. */
export function inherited(): Record<string, string> {
  const kept = ['PATH', 'HOME', 'TMPDIR', 'LANG', 'NODE_V8_COVERAGE'];
  const { [coverageOptions]: options } = process.env;
  return Object.fromEntries([
    ...kept.flatMap((name) => (process.env[name] === undefined ? [] : [[name, process.env[name]]])),
    ...(options === undefined ? [] : [['NODE_OPTIONS', options]]),
  ]);
}
