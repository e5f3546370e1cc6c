import { existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ComposeProject, DeployRequest } from '@qflow/core';
import { startsWithinHint } from '@qflow/host';
import { removeFailedSteps } from './failed-steps.ts';
import { GATEWAY, withGateway } from './gateway.ts';
import { withHolders } from './holders.ts';
import { type Inspection, inspect, serviceOf } from './inspection.ts';
import type { Deployment, Keeper } from './keeper.ts';
import { HOLDER_LABEL, helperRun, OWNER_LABEL } from './labels.ts';
import type { Logs } from './logs.ts';
import { COPIES, copyVolumes, migratedOf, restoreVolumes } from './migrated.ts';

/** A deployment with its project. */
export interface Site extends Deployment {
  readonly request: DeployRequest;
  readonly project: ComposeProject;
  readonly keeper: Keeper;
  readonly logs: Logs;
}

type OwnProject = NonNullable<ComposeProject['deployment']>;

/** For pulls, builds and copies. */
const PREPARE_MS = 3_600_000;
/** The first health check comes after 30 s, unless the file says otherwise. */
const UP_MS = 120_000;
const built = new WeakSet<object>();

interface Started {
  readonly inspections: readonly Inspection[];
  /** When `up` began, after pulls and builds, by `performance.now()`. Null for containers that ran already. */
  readonly startedAtMs: number | null;
}

/** The steps before any service starts. */
interface Preparation {
  /** Called only where outside calls are refused. */
  closeOutside(gateway: Inspection): Promise<void>;
  /** Gets the holders by their nodes. Called only where the calls get proxies. */
  openProxies(holders: ReadonlyMap<string, Inspection>): Promise<void>;
}

/** The containers of the target's nodes, in their order, once all are healthy and all jobs are done. @throws Error in one line */
export async function containersOf(site: Site, network: Preparation): Promise<Started> {
  const { containers, deployment } = site.project;
  if (deployment === undefined) {
    const found = await Promise.all(containers.map(({ id = '' }) => inspect(site.keeper, id)));
    await refuseFailed(site, found);
    return { inspections: found, startedAtMs: null };
  }
  const { inspections: all, startedAtMs } = await up(site, deployment, network);
  const inspections = containers.map(({ service }, index) => {
    const replica = containers.slice(0, index).filter((one) => one.service === service).length;
    return all.filter((one) => serviceOf(one) === service)[replica]!;
  });
  return { inspections, startedAtMs };
}

/** All containers of the run's own project, jobs too, or else its holders. */
export async function ownContainers({ keeper, id }: Site, areHolders = false): Promise<readonly Inspection[]> {
  const filters = encodeURIComponent(JSON.stringify({ label: [`com.docker.compose.project=${id}`] }));
  const listed = (await keeper.call('send', [`GET /containers/json?all=true&filters=${filters}`])) as {
    Id: string;
    Labels: object;
  }[];
  const wanted = listed.filter(({ Labels }) => Object.hasOwn(Labels, HOLDER_LABEL) === areHolders);
  const all = await Promise.all(wanted.map(({ Id }) => inspect(keeper, Id)));
  return all.sort((one, other) => one.Name.localeCompare(other.Name, 'en', { numeric: true }));
}

async function up(site: Site, deployment: OwnProject, network: Preparation): Promise<Started> {
  const { id, request } = site;
  const { jobs, migration } = deployment;
  const migrated = migratedOf(site);
  if (migrated) await restoreVolumes(site, migrated);
  const paths = migrated && migration?.writesCopies ? [] : deployment.copied;
  const isolated = deployment.model({ [OWNER_LABEL]: id }, await copy(site, deployment, paths));
  const whole = deployment.outside ? withGateway(isolated, site, deployment.outside.mayPass === true) : isolated;
  const plain = migrated ? migration!.withoutJobs(whole) : whole;
  const held = withHolders(plain, site);
  let compose = composeOn(site, held?.model ?? plain);
  const migrates = migration !== undefined && migrated === undefined && held === null;

  if (!built.has(deployment) && deployment.hasBuilds) {
    await compose(['build'], PREPARE_MS).catch(async (error: Error) => {
      await removeFailedSteps(site.engine, error);
      throw error;
    });
  }
  // Pulls missing images, which takes no time from the start. It also fills new volumes from the images.
  if (!built.has(deployment) || migrates) await compose(['create'], PREPARE_MS);
  built.add(deployment);
  if (deployment.outside) {
    await compose(['up', '--detach', GATEWAY], UP_MS);
    await network.closeOutside((await ownContainers(site, true)).find((one) => serviceOf(one) === GATEWAY)!);
  }
  if (held !== null) {
    if (held.holders.length > 0) await compose(['up', '--detach', ...held.holders], UP_MS);
    await network.openProxies(
      new Map((await ownContainers(site, true)).map((one) => [one.Config.Labels[HOLDER_LABEL]!, one])),
    );
  }
  const startedAtMs = performance.now();
  if (migrates) {
    const early = await start(site, compose, [...migration.stores, ...jobs]).catch((error: Error) => {
      if (request.signal?.aborted) throw error;
      throw new Error(`${error.message} (with "reuse", a job starts with only the services of its "depends_on")`);
    });
    await copyVolumes(site, early, async () => {
      if (migration.stores.length > 0) await compose(['stop', ...migration.stores], PREPARE_MS);
      // The trial then starts from the volumes alone, as each later deployment does.
      const others = (await ownContainers(site)).filter((one) => !jobs.includes(serviceOf(one)));
      await site.engine.run(['rm', '--volumes', ...others.map(({ Id }) => Id)]);
    });
    compose = composeOn(site, migration.withoutJobs(whole));
  }
  return { inspections: await start(site, compose), startedAtMs };
}

function composeOn({ engine, id, project, request }: Site, input: string) {
  const base = ['compose', '--project-name', id, '--project-directory', project.deployment!.directory, '--file', '-'];
  return (words: readonly string[], timeoutMs: number) =>
    engine.run([...base, ...words], { input, timeoutMs, signal: request.signal });
}

/** Starts these services, or else all. Resolves with their containers once these are healthy, and the jobs among them are done. */
async function start(
  site: Site,
  compose: ReturnType<typeof composeOn>,
  services: readonly string[] = [],
): Promise<readonly Inspection[]> {
  const { request } = site;
  const deployment = site.project.deployment!;
  const withinMs = request.target.startsWithinMs ?? UP_MS;
  const endMs = performance.now() + withinMs;
  const failure = await compose(['up', '--detach', '--no-recreate', ...services], withinMs).then(
    () => null,
    (error: Error) => error,
  );
  const isPending = (one: Inspection): boolean =>
    deployment.jobs.includes(serviceOf(one))
      ? one.State.Status !== 'exited'
      : one.State.Status !== 'running' || one.State.Health?.Status === 'starting';

  for (; ; await sleep(100)) {
    request.signal?.throwIfAborted();
    const all = (await ownContainers(site)).filter((one) => services.length === 0 || services.includes(serviceOf(one)));
    await refuseFailed(site, all);
    const pending = all.filter(isPending);
    const late = performance.now() > endMs && (pending.find(({ State }) => State.Status !== 'created') ?? pending[0]);
    if (late) {
      const goal = deployment.jobs.includes(serviceOf(late))
        ? 'counts among "compose.jobs", and has not ended'
        : 'is not ready';
      throw new Error(
        `${serviceOf(late)} ${goal} after ${withinMs / 1_000} s (${startsWithinHint})${await site.logs.quote(late.Id)}`,
      );
    }
    if (failure !== null) throw failure;
    if (pending.length === 0) return all;
  }
}

export const jobHint = '(list a one-shot service under "compose.jobs")';

export async function refuseFailed({ project, logs }: Site, containers: readonly Inspection[]): Promise<void> {
  for (const container of containers) {
    const [service, { Status, ExitCode, Health }] = [serviceOf(container), container.State];
    if (Status === 'exited' && !(ExitCode === 0 && project.deployment?.jobs.includes(service))) {
      throw new Error(
        `${service} exited with code ${ExitCode}${ExitCode === 0 ? ` ${jobHint}` : ''}${await logs.quote(container.Id)}`,
      );
    }
    if (Status === 'paused') throw new Error(`${service} is paused; resume it with "docker unpause"`);
    // After a pause Docker calls a container unhealthy until its next check, without any failure.
    if (Status === 'running' && Health?.Status === 'unhealthy' && Health.FailingStreak > 0) {
      const output = Health.Log.at(-1)?.Output.trim().replace(/\s+/g, ' ').slice(-300);
      throw new Error(
        `${service} is unhealthy: its health check fails${output ? ` with "${output}"` : ''}${await logs.quote(container.Id)}`,
      );
    }
  }
}

/** Copies on the engine's side, with owners and modes, into a volume. Resolves with the path of that volume there. */
async function copy(site: Site, { copied }: OwnProject, paths: readonly string[]): Promise<string> {
  if (copied.length === 0) return '';
  const volume = { Name: site.id + COPIES, Labels: { [OWNER_LABEL]: site.id } };
  const { Mountpoint } = (await site.keeper.call('send', ['POST /volumes/create', volume])) as { Mountpoint: string };
  for (const [index, path] of paths.entries()) {
    // As with `up`, a missing source becomes an empty directory.
    if (site.engine.isLocal && !existsSync(path)) continue;
    const source = `--mount=type=bind,"source=${path.replaceAll('"', '""')}",target=/source,readonly`;
    const options = ['--rm', '--network=none', source, `--volume=${volume.Name}:/copies`];
    const words = helperRun(site, 'copy', options, ['cp', '-a', '/source', `/copies/${index}`]);
    await site.engine.run(words, { timeoutMs: PREPARE_MS, signal: site.request.signal }).catch(({ message }: Error) => {
      if (!message.includes('source path does not exist'))
        throw new Error(`the bind mount ${path} cannot be copied (${message}); mount it read-only`);
    });
  }
  return Mountpoint;
}
