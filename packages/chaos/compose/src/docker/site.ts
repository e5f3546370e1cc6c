import { randomBytes } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { clusterNodesOf, type DeployRequest, MAX_COMMAND_TIMEOUT_MS } from '@qflow/core';
import type { Closing, DeploymentOptions } from '@qflow/environments/containers';
import { entryFile, hostCommands } from '@qflow/host';
import { serviceOf } from './inspection.ts';
import { type Deployment, startKeeper } from './keeper.ts';
import { openLogs } from './logs.ts';
import { ownContainers, type Site } from './project.ts';

export const newDeploymentId = (): string => `qflow-chaos-${randomBytes(6).toString('hex')}`;

/** Sets up the watchdog and the keeper, before the first container of the project is touched. */
export async function openSite(
  request: DeployRequest,
  { engine, image }: Omit<Deployment, 'id'>,
  options: DeploymentOptions,
  closing: Closing,
): Promise<Site> {
  const { runId, directory, target } = request;
  const project = target.compose;
  if (directory === undefined || project === undefined)
    throw new Error('Docker needs a Compose project, and a directory for logs');
  await mkdir(join(directory, 'logs'), { recursive: true, mode: 0o700 });
  const id = newDeploymentId();
  const name = project.deployment === undefined ? project.name : id;

  const commands = hostCommands({ ...options, runId, directory });
  closing.add('the watchdog', commands.close);
  const run = {
    executable: process.execPath,
    arguments: [entryFile(import.meta.url, 'docker/sweep/main.js'), id],
    directory: '/',
    environment: engine.variables,
  };
  const undo = { undo: 'command', fault: 'docker', on: name, run, timeoutMs: MAX_COMMAND_TIMEOUT_MS } as const;
  await commands.register(undo, Number.MAX_SAFE_INTEGER);
  closing.add('the containers', () => commands.undo(undo));

  const keeper = await closing.hold('the keeper', startKeeper({ id, engine, image }, name), ({ close }) => close());
  const site = { id, engine, image, request, project, keeper, logs: await openLogs(engine, keeper) };
  // Logs that cannot be read are no leftover.
  closing.add('the logs', () => saveLogs(site).catch(() => undefined));
  return site;
}

export async function saveLogs(site: Site): Promise<void> {
  const { project, request, logs } = site;
  const folder = join(request.directory!, 'logs');
  const unnamed = [...(await ownContainers(site))];
  const nodes = clusterNodesOf(request.target, request.size).map((node) => {
    const { service, id } = project.containers[node.index]!;
    const index = unnamed.findIndex((one) => serviceOf(one) === service);
    return [index < 0 ? id : unnamed.splice(index, 1)[0]!.Id, node.name] as const;
  });
  const all = [...nodes, ...unnamed.map((job) => [job.Id, serviceOf(job)] as const)];
  await Promise.all(
    all.map(([container, name]) => container && logs.save(container, folder, name, site.request.maskLog)),
  );
}
