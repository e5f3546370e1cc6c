import { createHash } from 'node:crypto';
import { dirname, resolve } from 'node:path';
import { type ComposeProject, capabilities, clusterNodesOf, type DirectedLink } from '@qflow/core';
import type { Hosting, HostingKind } from '@qflow/systems';
import { ownLabels, refusesOutsideCalls, withDescription } from '@qflow/systems';
import { modelOf, readProject, refusals } from './attached.ts';
import { isolate } from './isolate.ts';
import { migrationOf } from './migration.ts';
import { jobsOf, type Model, readModel } from './model.ts';
import { outsideNote, outsideOf } from './outside.ts';
import { hasProxies } from './proxies.ts';
import { type ComposeDescription, composeSchema } from './schema.ts';
import { storeUrl } from './stores.ts';
import { type Part, partsOf } from './topology.ts';

/** Hosts a description as the containers of a Compose project. */
export const composeHosting: HostingKind<ComposeDescription> = {
  key: 'compose',
  schema: composeSchema,
  host: (description, base) =>
    description.compose.project === undefined
      ? deployed(description, base)
      : attached(description.compose.project, description, base),
};

/** The parts, given the connections between Compose services. Their nodes are always the same. */
type PartsBy = (observed: readonly DirectedLink[]) => readonly Part[];

const schemeOf = ({ tls }: ComposeDescription): ComposeProject['scheme'] => (tls === undefined ? 'http' : 'https');

async function deployed(description: ComposeDescription, base: string): Promise<Hosting> {
  const { compose, entry, reuse = false } = description;
  const model = await readModel(compose, base);
  const jobs = jobsOf(model, compose.jobs).filter((name) => !entry.some(({ service }) => service === name));
  const partsBy: PartsBy = (observed) => partsOf(model, jobs, description, observed);
  const parts = partsBy([]);
  const containers = parts.flatMap(({ members }) => members);
  const isolated = isolate(model, entry);
  const { migration, note } = reuse && jobs.length > 0 ? migrationOf(model, jobs, entry, isolated.copied) : {};
  const mayPass = description.outside === undefined;
  const outside = refusesOutsideCalls(description, parts.length > 1) ? outsideOf(model, mayPass) : undefined;
  const deployment: ComposeProject['deployment'] = {
    ...isolated,
    ...(migration && { migration }),
    notes: [...isolated.notes, ...(note === undefined ? [] : [note]), ...(outside ? [outsideNote(mayPass)] : [])],
    outside,
    jobs,
    isReused: reuse,
    hasProxies: (use) => hasProxies(model, use),
    directory: dirname(resolve(base, compose.file![0]!)),
  };
  return hostingOf(model, partsBy, base, {
    compose: { name: model.name, scheme: schemeOf(description), containers, deployment },
    labels: async (index) => ({ origin: 'run', ...ownLabels(), ...model.services[containers[index]!.service]!.labels }),
    commandLine: (index) => `docker compose up ${containers[index]!.service}`,
  });
}

async function attached(name: string, description: ComposeDescription, base: string): Promise<Hosting> {
  const project = await readProject(name, base);
  const model = modelOf(name, project);
  const containerOf = ({ service, replica }: Part['members'][number]) => project.get(service)![replica]!;
  const partsBy: PartsBy = (observed) =>
    partsOf(model, [], description, observed).map(
      (part): Part =>
        part.members.some((one) => containerOf(one).HostConfig.AutoRemove) ? { ...part, volatile: true } : part,
    );
  const parts = partsBy([]);
  const members = parts.flatMap((part) => part.members);
  const running = members.map(containerOf);
  // By id: a container that is created anew has not been checked for its labels.
  const containers = members.map((member) => ({ ...member, id: containerOf(member).Id }));
  return hostingOf(model, partsBy, base, {
    compose: { name, scheme: schemeOf(description), containers },
    attached: { nodes: running.length },
    digest: createHash('sha256')
      .update(running.map(({ Image }) => Image).join())
      .digest('hex'),
    refuses: refusals(
      parts,
      new Map(parts.flatMap(({ nodes }) => nodes).map((node, index) => [node, running[index]!])),
    ),
    labels: async (index) => running[index]!.Config.Labels,
    commandLine: (index) => `(the running container ${running[index]!.Name.slice(1)})`,
  });
}

function hostingOf(
  model: Model,
  partsBy: PartsBy,
  directory: string,
  own: Partial<Hosting['target']>,
  parts = partsBy([]),
): Hosting {
  const services = parts.map(({ members, url, explanation, ...service }) => service);
  const nodes = clusterNodesOf({ services }, 0);
  const secrets = Object.values(model.services).map(({ environment, command }) => ({ env: environment, command }));
  const compose = { ...own.compose!, roles: parts.map(({ explanation }) => explanation) };
  const serviceOf = (node: string): string => compose.containers[nodes.findIndex(({ name }) => name === node)]!.service;
  const hosting: Hosting = {
    directory,
    refusesOutside: compose.deployment?.outside !== undefined,
    hint: 'the port of "entry" is the one inside the container, where the server has to listen on 0.0.0.0',
    target: withDescription(secrets, {
      environment: 'docker',
      // The engine decides on all but the work that only Qflow's nodes take.
      offers: capabilities.filter((name) => name !== 'resources.processor'),
      services,
      size: nodes.length,
      tolerance: () => services[0]!.tolerance,
      prepare: async () => ({}),
      ...own,
      compose,
    }),

    ...(compose.deployment && {
      deployments: {
        areReused: compose.deployment.isReused === true,
        whyNotTwo: () => 'only an application that the run starts as processes can be deployed twice',
        hasProxies: (use) => hasProxies(model, use),
      },
    }),

    called: () =>
      parts[0]!.members.map(({ service }, index, all) => {
        const [{ name }, { hostname = service, container_name = service }] = [nodes[index]!, model.services[service]!];
        const isAlone = all.filter((one) => one.service === service).length === 1;
        return { name, signs: isAlone ? [name, service, hostname, container_name] : [name] };
      }),

    urlOf(service, cluster) {
      const reached = cluster.locate!(nodes.find((node) => node.service === service)!).url!;
      const { url = reached } = parts.find(({ name }) => name === service)!;
      // The path of an HTTP URL is that of one request, while that of a database URL names the database.
      const base = url.replace(/^(https?:\/\/[^/]*).*/, '$1');
      return base.replace(/(?<=:\/\/(?:[^/]*@)?)[^/?@]+(?=[/?]|$)/, new URL(reached).host);
    },

    async storeUrlOf(service, cluster) {
      const {
        nodes: [node = ''],
        protocol = 'store',
      } = parts.find(({ name }) => name === service)!;
      const seen = (await cluster.links?.calls?.traffic())?.find((link) => link.to === node && link.protocol !== null);
      return storeUrl(
        seen?.protocol ?? protocol,
        await hosting.urlOf!(service, cluster),
        model.services[serviceOf(node)]!,
        model,
      );
    },

    revised(connections) {
      const found = partsBy(connections.map(({ from, to }) => ({ from: serviceOf(from), to: serviceOf(to) })));
      const gistOf = (all: readonly Part[], index: number): string => {
        const { name, isBackend, isTool } = all[index]!;
        return JSON.stringify([isBackend, isTool, all.map(({ calls }) => calls?.includes(name))]);
      };
      const changes = found
        .filter((_, index) => gistOf(found, index) !== gistOf(parts, index))
        .map(({ explanation }) => explanation);
      return changes.length === 0 ? null : { hosting: hostingOf(model, partsBy, directory, own, found), changes };
    },
  };
  return hosting;
}
