import { Misuse } from '@qflow/core';
import type { Io, RunFlags } from '@qflow/runner/terminal';
import { imageName, missingExtensions, openImage, openLocalEngine, servicePresets, whyMissing } from '@qflow/systems';
import { extensionsOf, imageInComposeFile, imageWith } from '../init/store-images.ts';

type Services = Readonly<Record<string, unknown>>;

interface Store {
  readonly preset: keyof typeof servicePresets;
  readonly image?: string | undefined;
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
    const image = store.image ?? (await imageFor(store, root, flags, io));
    if (image === undefined || !imageName.test(image)) continue;
    const why = await whyNotInDocker(image, store, flags, io);
    if (why !== undefined) throw new Misuse('--with', `${store.preset} is to run in Docker, but ${why}`);
    placed[name] = { ...store, image };
  }
  return placed;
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
  const fitting = imageInComposeFile(root, preset, io.environment) ?? imageWith(extensions);
  // The usual image would lack that extension too.
  if (isInstalled && fitting === undefined) return undefined;
  const image = fitting ?? inDocker!.image;
  const why = await whyNotInDocker(image, store, flags, io);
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

async function whyNotInDocker(image: string, { preset }: Store, { dryRun }: RunFlags, io: Io) {
  const onPull = (): void => io.error(`Pulling the image ${image} …\n`);
  const opening = dryRun ? openLocalEngine() : openImage(image, servicePresets[preset], onPull);
  return opening.then(
    () => undefined,
    ({ message }: Error) => message,
  );
}
