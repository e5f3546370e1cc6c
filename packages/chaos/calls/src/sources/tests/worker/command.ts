import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  adapterVariables,
  type Chosen,
  CoverageLog,
  claimsFolderOf,
  denyingPorts,
  prepareScripts,
  QUEUES,
  TEST_CODE,
  type TestSettings,
} from '@qflow/adapters';
import type { Cluster, ProgramExit, Sandbox } from '@qflow/core';
import type { Application } from '@qflow/systems';
import { stacksFileOf } from '../../../instruments/code/stacks-file.ts';
import type { Since } from '../../../instruments/harness/since.ts';
import { firstNodeOf, testsOf } from '../../../instruments/settings.ts';
import { UNBOUNDED_MS } from '../../traffic/recorder/sender.ts';
import { lastPartOf } from '../named-functions.ts';
import { prepareStoreVariables } from './store-variables.ts';
import type { OwnStores } from './stores.ts';

export const TESTS_LOG = 'tests.log';
/** Cases may make tests fail, so the output of a worker stays apart. */
export const WORKER_LOG = 'worker.log';

/** Inside a container, Testcontainers would dial its ports at another address of the machine, which a sandbox lacks. */
const CONTAINERS_ON_LOOPBACK = {
  TESTCONTAINERS_HOST_OVERRIDE: '127.0.0.1',
  TESTCONTAINERS_CONNECTION_MODE: 'docker_host',
};

/** The part of the settings that the caller of a command decides on. */
export type Given = Pick<TestSettings, 'only' | 'startedAtMs' | 'isObserving' | 'isMigrated' | 'goesOn'> & {
  readonly chosen?: Chosen | undefined;
  readonly watched?: Since['watched'];
  readonly sandbox?: Sandbox | undefined;
  /** See `Confinement`. */
  readonly closedPorts?: readonly number[] | undefined;
};

/** Among the logs of the nodes, so it is masked and kept as they are. */
const logFileOf = (cluster: Cluster, name: string): string =>
  join(cluster.locate!(firstNodeOf(cluster)).dataDirectory!, '../../logs', name);

/** Runs the commands of `tests` with their adapters, until one fails. */
export async function runTests(
  application: Application,
  cluster: Cluster,
  stores: OwnStores,
  { chosen, sandbox, closedPorts, watched, ...given }: Given & Pick<TestSettings, 'port' | 'token'>,
  signal: AbortSignal,
): Promise<ProgramExit> {
  if (cluster.commands === undefined)
    throw new Error('this run has no directory for results, so it starts no commands');
  const { hosting } = application;
  const { directory, env = {} } = hosting;
  const tests = testsOf(application);
  const { name: service, calls = [] } = application.services[0]!;
  const shell = process.env as Record<string, string>;
  const fill = (text: string) => tests.filled(text, cluster);
  const own: Record<string, string> = { ...shell, ...(await prepareStoreVariables(stores, directory)) };
  for (const [name, text] of Object.entries(env)) own[name] = fill(text);
  const others = calls.filter((name) => !stores.addresses.some((store) => store.name === name));
  const stacksFile = stacksFileOf(cluster)!;
  const chosenFile = chosen && `${stacksFile}.chosen`;
  if (chosenFile) await writeFile(chosenFile, JSON.stringify(chosen), { mode: 0o600 });
  const servicePorts = others.map((name) => Number(fill(`{${name}.port}`)));
  const settings = {
    directory,
    stacksFile,
    coverage: watched && { ...watched, service, logFile: new CoverageLog(stacksFile).path },
    egress: tests.egressOf(cluster),
    tests: {
      ...given,
      isSandboxed: sandbox !== undefined,
      chosenFile,
      stores: stores.addresses,
      servicePorts,
      namedFunctions: tests.entries.map(lastPartOf),
      testCode: TEST_CODE.source,
      queues: QUEUES,
    },
  };
  const environment = {
    ...own,
    ...(sandbox && CONTAINERS_ON_LOOPBACK),
    ...adapterVariables(settings, own),
    ...hosting.outsideOf?.(cluster)?.trust.variables(own, directory),
  };
  const options = { withStdout: true, signal, logFile: logFileOf(cluster, given.isObserving ? TESTS_LOG : WORKER_LOG) };
  const ownPorts = [given.port, ...tests.portsOf(cluster)];
  const launcher = closedPorts ? denyingPorts(closedPorts.filter((port) => !ownPorts.includes(port))) : [];
  let exit: ProgramExit | undefined;
  for (const line of tests.run) {
    const [executable = '', ...words] = [...launcher, ...line];
    const ofScripts = prepareScripts(settings, line[0]!, own.PATH);
    const command = { executable, arguments: words, environment: { ...environment, ...ofScripts }, directory };
    exit = await cluster.commands.query(sandbox?.wrap(command) ?? command, UNBOUNDED_MS, options);
    if (exit.code !== 0) break;
  }
  await rm(claimsFolderOf(settings), { recursive: true, force: true });
  if (chosenFile) await rm(chosenFile, { force: true });
  return exit!;
}
