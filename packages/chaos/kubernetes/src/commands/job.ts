import { Misuse, type PlatformIo } from '@qflow/core';
import { stringify } from 'yaml';
import { IMAGE, NAME } from '../description/schema.ts';
import { CONFIG_DIRECTORY, jobObjects, kubeconfigFor } from '../jobs/job-objects.ts';
import { manifestsOf, type Place, placeIn, roleFor } from './place.ts';

export interface JobFlags {
  readonly image: string;
  readonly name: string;
  readonly namespace?: string;
  readonly schedule?: string;
  readonly shards?: string;
  readonly secret?: string;
}

/** The command that the pod runs. */
interface PodCommand {
  readonly words: readonly string[];
  /** The flags among the words. */
  readonly flags: { readonly [Flag in 'config' | 'seed' | 'seeds' | 'sidecarImage']?: string };
  /** For shards, which must share a seed, where neither flag nor file has one. */
  readonly spareSeed: number;
}

export const jobFlagForms: Readonly<Record<keyof JobFlags, readonly [RegExp, string]>> = {
  image: [IMAGE, 'the name of an image'],
  name: [/^[a-z0-9]([a-z0-9-]{0,44}[a-z0-9])?$/, 'up to 46 lower-case letters, digits and hyphens'],
  namespace: [NAME, 'the name of a namespace'],
  secret: [/^[a-z0-9][a-z0-9.-]{0,252}$/, 'the name of a Secret'],
  shards: [/^([1-9]\d{0,2}|1000)$/, 'a number from 1 to 1000'],
  schedule: [/^(@\w+|[\w*?,/-]+( +[\w*?,/-]+){4})$/, 'a cron expression, such as "0 3 * * 1-5"'],
};

/** Kubernetes reads YAML 1.1, where `no` and `on` are no strings. */
const yamlOf = (object: object): string =>
  stringify(object, { version: '1.1', aliasDuplicateObjects: false, lineWidth: 0 });

/** Prints the objects that run a command of this tool in a cluster. Applies nothing. @throws Misuse */
export async function printJob(pod: PodCommand, flags: JobFlags, io: PlatformIo): Promise<void> {
  for (const [flag, [form, wanted]] of Object.entries(jobFlagForms)) {
    const value = flags[flag as keyof JobFlags];
    if (value !== undefined && !form.test(value))
      throw new Misuse(`--${flag}`, `--${flag} must be ${wanted}, not "${value}"`);
  }
  const { words, spareSeed } = pod;
  const { config, seed, seeds, sidecarImage } = pod.flags;
  const said = (config && io.open(config).said) as { seed?: number; target?: object } | undefined;
  const place = config === undefined ? null : placeIn(config, io);
  const namespace = flags.namespace ?? place?.kubernetes.namespace;
  if (place !== null && namespace === undefined) {
    throw new Misuse('--namespace', 'a target with "manifests" needs --namespace, for the Job and its account');
  }
  const shards = flags.shards === undefined ? undefined : Number(flags.shards);
  const needsSeed = (shards ?? 1) > 1 && (seed ?? seeds ?? said?.seed) === undefined;
  const args = [
    ...words.filter((word, index) => !/^--config(=|$)/.test(word) && words[index - 1] !== '--config'),
    ...(said === undefined ? [] : [`--config=${CONFIG_DIRECTORY}/chaos.yaml`]),
    ...(place === null || (sidecarImage ?? place.kubernetes.sidecarImage) ? [] : [`--sidecar-image=${flags.image}`]),
    ...(needsSeed ? [`--seed=${spareSeed}`] : []),
    `--shard=${shards === undefined ? '1/1' : `index/${shards}`}`,
    '--print-shard',
  ];
  const files = said === undefined ? {} : await filesOf(said, place);
  const role = place === null ? undefined : await roleFor(place, flags.name);
  io.out(
    jobObjects({ ...flags, namespace, shards, args, files, role })
      .map(yamlOf)
      .join('---\n'),
  );
}

/** Variables outside `kubernetes` stay unfilled, so that their values are not printed. */
async function filesOf(said: { target?: object }, place: Place | null): Promise<Readonly<Record<string, string>>> {
  if (place === null) return { 'chaos.yaml': stringify(said) };
  const items = await manifestsOf(place);
  const kubernetes = { ...place.kubernetes, manifests: place.kubernetes.manifests && 'manifests.yaml' };
  return {
    'chaos.yaml': stringify({ ...said, target: { ...said.target, kubernetes } }),
    kubeconfig: yamlOf(kubeconfigFor(kubernetes.context)),
    ...(items.length === 0 ? {} : { 'manifests.yaml': items.map(yamlOf).join('---\n') }),
  };
}
