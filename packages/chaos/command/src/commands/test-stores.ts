import { Misuse } from '@qflow/core';
import type { Io, RunFlags } from '@qflow/runner/terminal';
import {
  imageName,
  missingExtensions,
  openImage,
  openLocalEngine,
  platformName,
  servicePresets,
  whyMissing,
} from '@qflow/systems';
import { extensionsOf, imagesInComposeFile, imageWith } from '../init/store-images.ts';

type Services = Readonly<Record<string, unknown>>;

interface Store {
  readonly preset: keyof typeof servicePresets;
  readonly image?: string | undefined;
  readonly platform?: string | undefined;
}

/**
 * Gives a Docker image to each store that this machine cannot start otherwise, and says so.
 * @param services as a file writes them; their mistakes are left to its schema
 * @param root the folder of the project
 * @throws Misuse where a store runs neither way
 */
export async function withImages(services: Services, root: string, flags: RunFlags, io: Io): Promise<Services> {
  const placed = { ...services };
  for (const [name, written] of Object.entries(services)) {
    const store: Store = typeof written === 'string' ? { preset: written } : Object(written);
    if (!Object.hasOwn(servicePresets, store.preset) || !servicePresets[store.preset].inDocker) continue;
    if (store.platform !== undefined && !platformName.test(store.platform)) continue;
    const image = store.image ?? (await imageFor(store, root, flags, io));
    if (image === undefined || !imageName.test(image)) continue;
    const inDocker = withImage(store, image, root, io);
    const why = await whyNotInDocker(inDocker, flags, io);
    if (why !== undefined) throw new Misuse('--with', `${store.preset} is to run in Docker, but ${why}`);
    placed[name] = inDocker;
  }
  return placed;
}

/** An image of the Compose file runs on the platform that it has there, since it may exist for no other. */
function withImage(store: Store, image: string, root: string, io: Io): Store & { readonly image: string } {
  const ofCompose = imagesInComposeFile(root, store.preset, io.environment).find(({ name }) => name === image);
  const platform = store.platform ?? ofCompose?.platform;
  return { ...store, image, ...(platform && { platform }) };
}

/** Undefined where the installed server is to run. */
async function imageFor(store: Store, root: string, flags: RunFlags, io: Io): Promise<string | undefined> {
  const { preset } = store;
  const { program, inDocker } = servicePresets[preset];
  const isInstalled = whyMissing(program()) === null;
  const extensions = preset === 'postgres' ? extensionsOf(root) : [];
  const lacking = isInstalled && extensions.length > 0 ? missingExtensions(extensions) : [];
  if (isInstalled && lacking.length === 0) return undefined;

  const lack = isInstalled ? `the installed server lacks the extension ${lacking.join(', ')}` : 'it is not installed';
  const fitting = imagesInComposeFile(root, preset, io.environment)[0]?.name ?? imageWith(extensions);
  // The usual image would lack that extension too.
  if (isInstalled && fitting === undefined) return undefined;
  const image = fitting ?? inDocker!.image;
  const why = await whyNotInDocker(withImage(store, image, root, io), flags, io);
  if (why === undefined) {
    io.error(`The store ${preset} runs in Docker, from ${image}, since ${lack}.\n`);
    return image;
  }
  if (!isInstalled)
    throw new Misuse(
      '--with',
      `${preset} is not installed; install it with ${program().install}. Docker cannot run it instead, since ${why}`,
    );
  // The tests may never create that extension.
  io.error(`The store ${preset} runs without Docker, although ${lack}: ${why}.\n`);
  return undefined;
}

async function whyNotInDocker({ preset, image, platform }: ReturnType<typeof withImage>, { dryRun }: RunFlags, io: Io) {
  const onPull = (): void => io.error(`Pulling the image ${image} …\n`);
  const opening = dryRun ? openLocalEngine() : openImage({ name: image, platform }, servicePresets[preset], onPull);
  return opening.then(
    () => undefined,
    ({ message }: Error) => message,
  );
}
