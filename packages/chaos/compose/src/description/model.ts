import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { WrongSetting } from '@qflow/systems';
import { readDocker } from './docker-program.ts';
import { filesOf } from './files.ts';
import type { ComposeSource } from './schema.ts';

type ByName<Value> = Readonly<Record<string, Value>>;

/** The part of `docker compose config` that is read here. A literal dollar sign is doubled in it. */
export interface Model {
  readonly name: string;
  readonly services: ByName<ModelService>;
  readonly networks?: ByName<
    Resource & { readonly ipam?: object; readonly internal?: boolean; readonly enable_ipv6?: boolean }
  >;
  readonly volumes?: ByName<Resource>;
  readonly secrets?: ByName<{ readonly file?: string; readonly environment?: string }>;
}

interface Resource {
  readonly external?: boolean;
  readonly driver_opts?: ByName<string>;
}

export interface ModelService {
  readonly image?: string;
  readonly build?: object;
  readonly command?: readonly string[] | null;
  readonly environment?: ByName<string | null>;
  readonly labels?: ByName<string>;
  readonly container_name?: string;
  readonly hostname?: string;
  readonly depends_on?: ByName<{ readonly condition?: string }>;
  readonly networks?: ByName<{
    readonly aliases?: readonly string[];
    readonly ipv4_address?: string;
    readonly ipv6_address?: string;
  } | null>;
  readonly network_mode?: string;
  readonly pid?: string;
  readonly ipc?: string;
  readonly volumes_from?: readonly string[];
  readonly links?: readonly string[];
  readonly external_links?: readonly string[];
  readonly provider?: object;
  readonly ports?: readonly { readonly target: number }[];
  readonly expose?: readonly string[];
  readonly volumes?: readonly {
    readonly type: string;
    readonly source?: string;
    readonly target?: string;
    readonly read_only?: boolean;
    readonly bind?: object;
  }[];
  readonly tmpfs?: readonly string[];
  readonly secrets?: readonly { readonly source: string; readonly target?: string }[];
  /** Compose has written the `image` of the service into each hook that names none. */
  readonly pre_start?: readonly { readonly image?: string }[];
  readonly healthcheck?: object;
  readonly restart?: string;
  readonly scale?: number;
  readonly deploy?: { readonly replicas?: number; readonly restart_policy?: { readonly condition?: string } };
}

/** Compose itself resolves variables, env files, overrides, includes and profiles. */
export async function readModel(
  { file = [], profiles = [], envFile = [] }: ComposeSource,
  directory: string,
): Promise<Model> {
  const missing = [...file, ...envFile].find((path) => !existsSync(resolve(directory, path)));
  if (missing !== undefined) throw new Error(`there is no file ${resolve(directory, missing)}`);
  const flags = [
    ...filesOf(file, envFile, directory).map((path) => `--file=${path}`),
    ...envFile.map((path) => `--env-file=${path}`),
    ...profiles.map((name) => `--profile=${name}`),
  ];
  return { services: {}, ...JSON.parse(await readDocker(['compose', ...flags, 'config', '--format=json'], directory)) };
}

export const replicasOf = ({ scale, deploy }: ModelService): number => scale ?? deploy?.replicas ?? 1;

export const restartPolicyOf = ({ restart = 'no', deploy }: ModelService): string =>
  deploy?.restart_policy === undefined ? restart : (deploy.restart_policy.condition ?? 'any').replace('none', 'no');

/** A folder whose files a restart loses. Scratch folders do not count. */
export function tmpfsOf({ tmpfs = [], volumes = [] }: ModelService, model: Model): string | undefined {
  const mounts = volumes.filter(
    ({ type, source = '' }) => type === 'tmpfs' || model.volumes?.[source]?.driver_opts?.type === 'tmpfs',
  );
  return [...tmpfs.map((one) => one.split(':')[0]!), ...mounts.flatMap(({ target }) => target ?? [])].find(
    (path) => !/^(\/var)?\/(tmp|run)\/?$/.test(path),
  );
}

const jobName = /(^|[-_.])(migrat[a-z]*|seed(s|er)?|init(db)?|setup|bootstrap|flyway|liquibase)($|[-_.])/i;

/** The services that are meant to end: those whose completion another waits for, and those that are listed or named like one. */
export function jobsOf({ services }: Model, listed?: readonly string[]): readonly string[] {
  const unknown = listed?.find((name) => !Object.hasOwn(services, name));
  if (unknown !== undefined) throw new WrongSetting(['compose', 'jobs'], `there is no service "${unknown}"`);
  const isAwaited = (name: string): boolean =>
    Object.values(services).some(
      ({ depends_on }) => depends_on?.[name]?.condition === 'service_completed_successfully',
    );
  return Object.entries(services)
    .filter(
      ([name, { ports, restart = 'no' }]) =>
        isAwaited(name) ||
        (listed?.includes(name) ?? (jobName.test(name) && !ports && /^(no|on-failure)/.test(restart))),
    )
    .map(([name]) => name);
}
