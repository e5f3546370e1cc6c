import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { causeIn } from '../processes/last-words.ts';
import { ProgramFailed, runProgram } from './run-program.ts';

/** On every container, network and volume that a deployment creates, with the deployment's id. Nothing else is ever removed. */
export const OWNER_LABEL = 'qflow-chaos.deployment';
export const ROLE_LABEL = 'qflow-chaos.role';

interface CallOptions {
  readonly input?: string;
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal | undefined;
}

/** The `docker` program, bound to one engine: a later `docker context use` changes nothing. */
export interface Engine {
  /** The variables that lead to the engine. They hold paths and addresses, and no credentials. */
  readonly variables: Readonly<Record<string, string>>;
  readonly memoryBytes: number;
  /** Ports that it publishes on loopback are ports of this machine. */
  readonly isLocal: boolean;
  readonly isRootless: boolean;
  /** Its socket, on its own machine. */
  readonly socket: string;
  /** Resolves with the standard output. @throws Error with the last line of the error output */
  run(words: readonly string[], options?: CallOptions): Promise<string>;
  spawn(words: readonly string[]): ChildProcessWithoutNullStreams;
}

/** BuildKit names the failed step in one line. An excerpt of the Dockerfile, or a link of Docker Desktop's, may follow it. */
const failureIn = (output: string): string | undefined =>
  output.match(/^.*failed to solve.*/gm)?.at(-1) ?? causeIn(output.replace(/^.*docker-desktop:\/\/.*/gm, ''));

export const SOCKET_VARIABLE = 'QFLOW_CHAOS_DOCKER_SOCKET';

function program(variables: Engine['variables']): Pick<Engine, 'run' | 'spawn'> {
  const all = () => ({ ...process.env, ...variables });
  return {
    // In a session of its own: Ctrl-C reaches the run alone, which then removes its faults.
    spawn: (words) => spawn('docker', words, { env: all(), detached: true }),
    async run(words, { input, timeoutMs: withinMs = 30_000, signal } = {}) {
      try {
        return (await runProgram(['docker', ...words], { input, withinMs, signal, variables: all() })).output;
      } catch (error) {
        if (!(error instanceof ProgramFailed) || error.isMissing) throw error;
        const { failure, errors, output, message } = error;
        if (failure.kind === 'timeout')
          throw new Error(`"docker ${words[0]}" did not end within ${withinMs / 1_000} s`);
        const cause = failure.kind === 'exit' ? (failureIn(errors) ?? failureIn(output)) : undefined;
        throw new Error(cause ?? `"docker ${words[0]}" failed: ${message}`, { cause: error });
      }
    },
  };
}

/** The engine that `docker` would use now. @throws Error in one line, with the remedy */
export async function openEngine(): Promise<Engine> {
  const socket = process.env[SOCKET_VARIABLE];
  if (socket && !/^\/[^,"\n]+$/.test(socket))
    throw new Error(
      `${SOCKET_VARIABLE} must be an absolute path on the engine's machine, such as /run/podman/podman.sock`,
    );
  try {
    const [context] = JSON.parse(await program({}).run(['context', 'inspect']));
    const named = Object.entries(process.env).filter(([name]) =>
      /^(DOCKER_(HOST|CONTEXT|CONFIG|CERT_PATH|TLS|TLS_VERIFY|API_VERSION)|SSH_AUTH_SOCK)$/.test(name),
    );
    const variables = Object.fromEntries([
      ...named,
      ...(process.env.DOCKER_HOST ? [] : [['DOCKER_CONTEXT', context.Name]]),
    ]);
    const docker = program(variables);
    const info = JSON.parse(await docker.run(['info', '--format', '{{json .}}']));
    if (info.ServerErrors?.length > 0) throw new Error(info.ServerErrors[0]);
    if (info.OSType !== 'linux') throw new Error('it runs no Linux containers');
    const [, path] = /^unix:\/\/(.+)$/.exec(context.Endpoints.docker.Host) ?? [];
    const isRootless = `${info.SecurityOptions}`.includes('rootless');
    return {
      ...docker,
      variables,
      memoryBytes: info.MemTotal,
      isLocal: path !== undefined,
      isRootless,
      socket: socket || (isRootless && path) || '/var/run/docker.sock',
    };
  } catch (error) {
    const { isMissing, message } = error as ProgramFailed;
    if (isMissing) throw new Error('there is no program "docker"; install Docker with its Compose plugin');
    const remedy = /permission denied/i.test(message)
      ? 'add this user to the group "docker"'
      : 'start it, or choose another with DOCKER_HOST or "docker context use"';
    throw new Error(`the Docker engine cannot be used (${message}); ${remedy}`);
  }
}

export const linesOf = (output: string): readonly string[] => output.split('\n').filter((line) => line !== '');
