import { type Engine, openEngine } from '@qflow/host/programs';
import type { Preset, ServerImage } from './preset.ts';

/** No name begins with a hyphen, so Docker takes none for an option. */
export const imageName = /^\w[\w./:@-]{0,299}$/;

export const platformName = /^linux\/[\w./-]{1,30}$/;

type Named = Omit<ServerImage, 'server'>;

export const platformFlagOf = ({ platform }: Named): readonly string[] => (platform ? [`--platform=${platform}`] : []);

const PULL_MS = 900_000;
const FIRST_PROGRAM = 'for name; do command -v "$name" >/dev/null && echo "$name" && break; done; true';

let engine: Promise<Engine> | undefined;
const images = new Map<string, Promise<ServerImage>>();

/** The engine has to publish its ports on this machine. @throws Error in one line */
export async function openLocalEngine(): Promise<Engine> {
  engine ??= openEngine();
  const opened = await engine;
  if (!opened.isLocal) throw new Error('the Docker engine is not on this machine');
  if (opened.isRootless) throw new Error('the Docker engine is rootless, and cannot run a server as this user');
  return opened;
}

/** Pulls a missing image, and finds the server in it. @throws Error in one line */
export function openImage(image: Named, preset: Preset, onPull?: () => void): Promise<ServerImage> {
  const { servers } = preset.inDocker!;
  const key = `${image.name} ${image.platform} ${servers}`;
  if (!images.has(key)) images.set(key, examine(image, servers, onPull));
  return images.get(key)!;
}

async function examine(image: Named, servers: readonly string[], onPull?: () => void): Promise<ServerImage> {
  const { run } = await openLocalEngine();
  const { name } = image;
  const flags = platformFlagOf(image);
  const start = ['run', '--rm', '--pull=never', ...flags, '--network=none', '--entrypoint=sh', name];
  const search = () => run([...start, '-c', FIRST_PROGRAM, 'sh', ...servers]);
  const withoutShell = (why: string) => new Error(`the image ${name} runs no shell (${why})`);
  // Only a start tells whether the engine has the image for that platform too.
  const found = await search().catch(async ({ message }: Error) => {
    const isThere = await run(['image', 'inspect', '--format={{.Id}}', name]).catch(() => false);
    if (isThere && image.platform === undefined) throw withoutShell(message);
    onPull?.();
    await run(['pull', '--quiet', ...flags, name], { timeoutMs: PULL_MS }).catch(({ message }: Error) => {
      throw new Error(
        `the image ${name} cannot be pulled${image.platform ? ` for ${image.platform}` : ''} (${message})`,
      );
    });
    return search().catch(({ message }: Error) => Promise.reject(withoutShell(message)));
  });
  const server = found.trim();
  if (server === '') throw new Error(`the image ${name} has no program ${servers.join(' or ')} in its PATH`);
  return { ...image, server };
}
