import { createHash } from 'node:crypto';
import { dirname, resolve } from 'node:path';
import { type ComposeProject, capabilities, clusterNodesOf } from '@qflow/core';
import type { Hosting, HostingKind } from '@qflow/systems';
import { ownLabels, withDescription } from '@qflow/systems';
import { isVolatile, modelOf, readProject, refusals } from './attached.ts';
import { isolate } from './isolate.ts';
import { jobsOf, type Model, readModel } from './model.ts';
import { type ComposeDescription, composeSchema } from './schema.ts';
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

const schemeOf = ({ tls }: ComposeDescription): ComposeProject['scheme'] => (tls === undefined ? 'http' : 'https');

async function deployed(description: ComposeDescription, base: string): Promise<Hosting> {
  const { compose, entry } = description;
  const model = await readModel(compose, base);
  const jobs = jobsOf(model, compose.jobs).filter((name) => !entry.some(({ service }) => service === name));
  const parts = partsOf(model, jobs, description);
  const containers = parts.flatMap(({ members }) => members);
  const deployment = { ...isolate(model, entry), jobs, directory: dirname(resolve(base, compose.file![0]!)) };
  return hostingOf(model, parts, base, {
    compose: { name: model.name, scheme: schemeOf(description), containers, deployment },
    labels: async (index) => ({ origin: 'run', ...ownLabels(), ...model.services[containers[index]!.service]!.labels }),
    commandLine: (index) => `docker compose up ${containers[index]!.service}`,
  });
}

async function attached(name: string, description: ComposeDescription, base: string): Promise<Hosting> {
  const project = await readProject(name, base);
  const model = modelOf(name, project);
  const containerOf = ({ service, replica }: Part['members'][number]) => project.get(service)![replica]!;
  const parts = partsOf(model, [], description).map(
    (part): Part => (part.members.map(containerOf).some(isVolatile) ? { ...part, volatile: true } : part),
  );
  const members = parts.flatMap((part) => part.members);
  const running = members.map(containerOf);
  // By id: a container that is created anew has not been checked for its labels.
  const containers = members.map((member) => ({ ...member, id: containerOf(member).Id }));
  return hostingOf(model, parts, base, {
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

function hostingOf(model: Model, parts: readonly Part[], directory: string, own: Partial<Hosting['target']>): Hosting {
  const services = parts.map(({ members, url, ...service }) => service);
  const nodes = clusterNodesOf({ services }, 0);
  const secrets = Object.values(model.services).map(({ environment, command }) => ({ env: environment, command }));
  return {
    directory,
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
  };
}
