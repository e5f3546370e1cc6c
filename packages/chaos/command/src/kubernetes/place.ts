import { dirname, resolve } from 'node:path';
import { Misuse } from '@qflow/core';
import {
  type Description,
  descriptionSchema,
  Kubectl,
  NAME,
  namespacesOf,
  readManifests,
  rightsIn,
  rightToCreate,
  roleOf,
} from '@qflow/kubernetes';
import { openConfiguration, withVariables } from '@qflow/runner';
import type { Io } from '@qflow/runner/terminal';
import * as z from 'zod';
import type { PlaceFlags } from './flags.ts';

const placeSchema = z.object({ kubernetes: descriptionSchema.shape.kubernetes, entry: descriptionSchema.shape.entry });

/** The cluster that a file describes, or null. The rest is not read: a halt must not need the secrets of the requests. */
export function placeIn(config: string, io: Io) {
  const file = openConfiguration(config, io.workingDirectory);
  const { kubernetes, entry } = (file.said as { target?: Partial<Description> }).target ?? {};
  if (kubernetes === undefined) return null;
  const filled = withVariables({ ...file, said: { target: { kubernetes, entry } } }, io.environment, () => undefined);
  const { data, error } = placeSchema.safeParse((filled as { target: unknown }).target);
  if (data !== undefined) return { ...data, base: dirname(resolve(io.workingDirectory, config)) };
  const path = ['target', ...error.issues[0]!.path.map(String)];
  throw new Misuse('--config', `${file.placeOf(path)}: ${path.join('.')}: ${error.issues[0]!.message}`);
}

export type Place = NonNullable<ReturnType<typeof placeIn>>;

export function requiredPlaceIn(config: string, io: Io): Place {
  const place = placeIn(config, io);
  if (place === null) throw new Misuse('--config', `--config ${config}: its target has no key "kubernetes"`);
  return place;
}

/** For `catch`: a refusal of the cluster is one line, and no defect of the tool. */
export function asMisuse({ message }: Error): never {
  throw new Misuse('--context', message);
}

/** The namespaces that `halt`, `resume` and `recover` act on. @throws Misuse */
export async function namespacesFor({ config, ...flags }: PlaceFlags, io: Io) {
  if (config !== undefined && (flags.context ?? flags.namespace) !== undefined) {
    throw new Misuse('--config', '--config names the context and the namespace; leave out the flags for them');
  }
  const { context, namespace } = config === undefined ? flags : requiredPlaceIn(config, io).kubernetes;
  if (!context) throw new Misuse('--context', '--context must name a context; the current one is never assumed');
  if (namespace !== undefined && !NAME.test(namespace)) {
    throw new Misuse('--namespace', `--namespace "${namespace}" is not the name of a namespace`);
  }
  const kubectl = new Kubectl(context, namespace);
  return { kubectl, namespaces: await namespacesOf(kubectl, config !== undefined).catch(asMisuse) };
}

export const manifestsOf = async ({ kubernetes: { context, manifests }, base }: Place) =>
  manifests === undefined ? [] : readManifests(context, resolve(base, manifests)).catch(asMisuse);

/** The smallest Role with which every fault that the description allows can run. */
export async function roleFor(place: Place, name: string, unused: readonly string[] = []) {
  const { namespace, allow = [] } = place.kubernetes;
  const left = [...unused, ...(allow.includes('keep-down') ? [] : ['keep-down'])];
  const rights = rightsIn(namespace).filter(({ purpose }) => !left.includes(purpose));
  return roleOf([...rights, ...(await manifestsOf(place)).map(rightToCreate)], name, namespace);
}
