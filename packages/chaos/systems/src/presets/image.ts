import { type Engine, openEngine } from '@qflow/host/programs';
import type { Preset, ServerImage } from './preset.ts';

/** No name begins with a hyphen, so Docker takes none for an option. */
export const imageName = /^\w[\w./:@-]{0,299}$/;

const PULL_MS = 900_000;
const FIRST_PROGRAM = 'for name; do command -v "$name" >/dev/null && echo "$name" && break; done; true';

let engine: Promise<Engine> | undefined;
const images = new Map<string, Promise<ServerImage>>();

/** The engine has to share the loopback, the folders and the users of this machine. @throws Error in one line */
export async function openLocalEngine(): Promise<Engine> {
  engine ??= openEngine();
  const opened = await engine;
  if (!opened.isLocal) throw new Error('the Docker engine is not on this machine');
  if (opened.isRootless) throw new Error('the Docker engine is rootless, and cannot run a server as this user');
  return opened;
}

/** Pulls a missing image, and finds the server in it. @throws Error in one line */
export function openImage(name: string, preset: Preset, onPull?: () => void): Promise<ServerImage> {
  const { servers } = preset.inDocker!;
  const key = `${name} ${servers}`;
  if (!images.has(key)) images.set(key, examine(name, servers, onPull));
  return images.get(key)!;
}

async function examine(name: string, servers: readonly string[], onPull?: () => void): Promise<ServerImage> {
  const { run } = await openLocalEngine();
  await run(['image', 'inspect', '--format={{.Id}}', name]).catch(() => {
    onPull?.();
    return run(['pull', '--quiet', name], { timeoutMs: PULL_MS }).catch(({ message }: Error) => {
      throw new Error(`the image ${name} cannot be pulled (${message})`);
    });
  });
  const search = ['run', '--rm', '--network=none', '--entrypoint=sh', name, '-c', FIRST_PROGRAM, 'sh', ...servers];
  const found = await run(search).catch(({ message }: Error) => {
    throw new Error(`the image ${name} runs no shell (${message})`);
  });
  const server = found.trim();
  if (server === '') throw new Error(`the image ${name} has no program ${servers.join(' or ')} in its PATH`);
  return { name, server };
}
