import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import type { ComposeProject, DeployRequest } from '@qflow/core';
import { linesOf } from '@qflow/host/programs';
import { type Inspection, serviceOf } from './inspection.ts';
import type { Deployment, Keeper } from './keeper.ts';
import { helperRun, OWNER_LABEL } from './labels.ts';

type Site = Deployment & { readonly request: DeployRequest; readonly project: ComposeProject; readonly keeper: Keeper };

/** After the deployment's id, the name of the volume that holds the copies of bind mounts. */
export const COPIES = '-copies';
const MOST_BYTES = 256 * 2 ** 20;
const TRANSFER_MS = 600_000;
const scratch = /^\/(tmp|run|var\/(tmp|run|log|cache))(\/|$)/;

/** The volumes after the jobs, as a tar archive. It stays in memory, so that a killed run leaves nothing. */
const archives = new WeakMap<object, { readonly runId: string; readonly archive: Buffer | null }>();

/** Undefined until the jobs of this run have run. Null: their data has proved not to be copyable. */
export function migratedOf({ project, request }: Site): Buffer | null | undefined {
  const known = archives.get(project.deployment!);
  return known?.runId === request.runId ? known.archive : undefined;
}

/**
 * Keeps the volumes for the later deployments of the run, unless a store has data elsewhere.
 * @param early the jobs, which are done, and their stores
 * @param stopStores is called only where the volumes hold all data
 */
export async function copyVolumes(site: Site, early: readonly Inspection[], stopStores: () => Promise<void>) {
  const deployment = site.project.deployment!;
  const stores = early.filter((one) => !deployment.jobs.includes(serviceOf(one)));
  const isCopyable = !(await Promise.all(stores.map((one) => hasDataElsewhere(site, one)))).includes(true);
  if (isCopyable) await stopStores();
  const archive = isCopyable ? await withVolumes(site, (helper) => copyFiles(site, [`${helper}:/volumes`, '-'])) : null;
  archives.set(deployment, { runId: site.request.runId, archive });
}

/** Creates the volumes before Compose does, which would fill them from the images. */
export async function restoreVolumes(site: Site, archive: Buffer): Promise<void> {
  const { id, keeper, project } = site;
  const { volumes, writesCopies } = project.deployment!.migration!;
  const create = (Name: string, labels = {}) =>
    keeper.call('send', ['POST /volumes/create', { Name, Labels: { ...labels, [OWNER_LABEL]: id } }]);
  for (const key of volumes)
    await create(`${id}_${key}`, { 'com.docker.compose.project': id, 'com.docker.compose.volume': key });
  if (writesCopies) await create(id + COPIES);
  await withVolumes(site, (helper) => copyFiles(site, ['-', `${helper}:/`], archive));
}

/** In an anonymous volume, or in the files of the container itself. */
async function hasDataElsewhere({ id, keeper }: Site, { Id, Mounts }: Inspection): Promise<boolean> {
  if (Mounts.some(({ Type, Name = '' }) => Type === 'volume' && !Name.startsWith(id))) return true;
  const changes = (await keeper.call('send', [`GET /containers/${Id}/changes`])) as { Path: string }[] | null;
  const paths = (changes ?? []).map(({ Path }) => Path);
  const mounted = ['/sbin/docker-init', '/usr/sbin/docker-init', ...Mounts.map(({ Destination }) => Destination)];
  // The engine also lists mount points, and each folder above a change.
  return paths.some(
    (path) => !scratch.test(path) && !mounted.includes(path) && !paths.some((other) => other.startsWith(`${path}/`)),
  );
}

/** Lends a container that has the volumes below /volumes. It never starts, so the image needs no program for this. */
async function withVolumes<Result>(site: Site, use: (helper: string) => Promise<Result>): Promise<Result> {
  const { id, engine, project } = site;
  const { volumes, writesCopies } = project.deployment!.migration!;
  const names = [...volumes.map((key) => `${id}_${key}`), ...(writesCopies ? [id + COPIES] : [])];
  const mounts = names.map((name, index) => `--volume=${name}:/volumes/${index}`);
  const [, ...words] = helperRun(site, 'copy', ['--network=none', ...mounts], ['node']);
  const helper = (await engine.run(['create', ...words])).trim();
  const result = await use(helper);
  await engine.run(['rm', '--volumes', helper]);
  return result;
}

/** `docker cp` with an archive at one end. It keeps owners, modes and links. Null where the output is too large. */
async function copyFiles({ engine, request }: Site, ends: readonly string[], input?: Buffer): Promise<Buffer | null> {
  const child = engine.spawn(['cp', ...ends]);
  const chunks: Buffer[] = [];
  let bytes = 0;
  child.stdout.on('data', (chunk: Buffer) => {
    bytes += chunk.length;
    if (bytes > MOST_BYTES) child.kill('SIGKILL');
    else chunks.push(chunk);
  });
  // The exit code tells why the input was not taken.
  child.stdin.on('error', () => undefined).end(input);
  const timer = setTimeout(() => child.kill('SIGKILL'), TRANSFER_MS);
  const closed = once(child, 'close', { signal: request.signal });
  const [[code], errors] = await Promise.all([closed, text(child.stderr)]).finally(() => {
    clearTimeout(timer);
    child.kill('SIGKILL');
  });
  if (bytes > MOST_BYTES) return null;
  if (code !== 0)
    throw new Error(`the volumes cannot be copied (${linesOf(errors).at(-1) ?? 'it took too long'}); remove "reuse"`);
  return Buffer.concat(chunks);
}
