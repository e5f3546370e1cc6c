import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { causeIn } from '@qflow/environments/containers';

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
  /** Its socket, on its own machine. */
  readonly socket: string;
  /** Resolves with the standard output. @throws Error with the last line of the error output */
  run(words: readonly string[], options?: CallOptions): Promise<string>;
  spawn(words: readonly string[]): ChildProcessWithoutNullStreams;
}

function program(variables: Engine['variables']): Pick<Engine, 'run' | 'spawn'> {
  // In a session of its own: Ctrl-C reaches the run alone, which then removes its faults.
  const start = (words: readonly string[]) =>
    spawn('docker', words, { env: { ...process.env, ...variables }, detached: true });
  return {
    spawn: start,
    async run(words, { input = '', timeoutMs = 30_000, signal } = {}) {
      signal?.throwIfAborted();
      const child = start(words);
      await once(child, 'spawn');
      // The whole group, since Compose is a child of `docker`.
      const end = (): unknown =>
        child.exitCode === null && child.signalCode === null && process.kill(-child.pid!, 'SIGKILL');
      const timer = setTimeout(end, timeoutMs);
      signal?.addEventListener('abort', end);
      child.stdin.on('error', () => undefined).end(input);
      const [output, errors, [code]] = await Promise.all([
        text(child.stdout),
        text(child.stderr),
        once(child, 'close'),
      ]);
      clearTimeout(timer);
      signal?.removeEventListener('abort', end);
      signal?.throwIfAborted();
      if (code === null) throw new Error(`"docker ${words[0]}" did not end within ${timeoutMs / 1_000} s`);
      if (code !== 0) throw new Error(causeIn(errors) ?? causeIn(output) ?? `"docker ${words[0]}" exited with ${code}`);
      return output;
    },
  };
}

/** The engine that `docker` would use now. @throws Error in one line, with the remedy */
export async function openEngine(): Promise<Engine> {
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
      socket: (isRootless && path) || '/var/run/docker.sock',
    };
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT') throw new Error('there is no program "docker"; install Docker with its Compose plugin');
    const remedy = /permission denied/i.test(message)
      ? 'add this user to the group "docker"'
      : 'start it, or choose another with DOCKER_HOST or "docker context use"';
    throw new Error(`the Docker engine cannot be used (${message}); ${remedy}`);
  }
}

export const linesOf = (output: string): readonly string[] => output.split('\n').filter((line) => line !== '');
