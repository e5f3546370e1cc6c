import { randomUUID } from 'node:crypto';
import { mkdirSync, rmSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { Egress, PrepareRequest, Service } from '@qflow/core';
import { unixListeners } from '@qflow/host';
import { normalHost, Outside, type Rule } from '@qflow/outside';
import type { NodePlace } from '../../system/place.ts';
import { addressOf } from './external.ts';
import type { WrittenService } from './schema.ts';
import { calleeOf } from './topology.ts';

/** The C library looks users and hosts up there, which changes nothing. */
const NAME_SERVICES = /\/(nscd|sss\/pipes|systemd\/(userdb|resolve)|nslcd|winbindd)\//;
/** Such a program passes the stop signal on to its container, through the socket of the engine. */
const ENGINE_CLIENTS = ['docker', 'docker-compose', 'podman'];

interface Given extends Required<Pick<PrepareRequest, 'linkAddress'>> {
  /** Absent: the description has no `outside`. */
  readonly rules: readonly Rule[] | undefined;
  /** Without rules, unnamed addresses then pass only during a start and a recording. */
  readonly refusesOutside: boolean;
  /** The same then holds for the Unix sockets of the machine. */
  readonly refusesSockets: boolean;
  readonly services: readonly Service[];
  readonly nodes: readonly { readonly place: NodePlace; readonly service: WrittenService }[];
  readonly trafficPort: number | undefined;
  readonly secrets: Set<string>;
}

export interface OpenEgress {
  readonly outside?: Outside | undefined;
  /** By index. Only the user's own commands have one. */
  readonly byNode: readonly (Egress | undefined)[];
  close?(): void;
}

/** Opens the gateway and the stand-in, and lists the addresses that each node may dial. */
export async function openEgress(given: Given): Promise<OpenEgress> {
  const { rules = [], services, nodes, secrets } = given;
  // The certificates and the adapters' notes serve only this deployment, and are no results.
  const folder = join(dirname(nodes[0]!.place.data), `egress-${randomUUID()}`);
  mkdirSync(folder);
  const outside = rules.some(calleeOf) ? await Outside.open(rules, folder, secrets) : undefined;
  function close(): void {
    outside?.close();
    rmSync(folder, { recursive: true, force: true });
  }
  try {
    const byNode: (Egress | undefined)[] = [];
    const sockets = given.refusesSockets
      ? { listening: unixListeners().filter((path) => !NAME_SERVICES.test(path)), beforeMs: Date.now() }
      : undefined;
    for (const { place, service } of nodes) {
      if (services.some(({ name, isStandIn }) => isStandIn && name === place.service))
        await outside!.listen(place.port());
      else if ('start' in service) {
        // The node of the tests has no program. Their plain run reaches every socket, and their workers have a guard of their own.
        const [program] = service.start;
        const keepsSockets = program === undefined || ENGINE_CLIENTS.includes(basename(program));
        const egress = await egressOf(place, given, folder, outside);
        byNode[place.index] = keepsSockets ? egress : { ...egress, sockets };
      }
    }
    return { outside, byNode, close };
  } catch (thrown) {
    close();
    throw thrown;
  }
}

async function egressOf(own: NodePlace, given: Given, folder: string, outside: Outside | undefined): Promise<Egress> {
  const { rules, services, nodes, linkAddress, trafficPort } = given;
  const serviceAt = (place: NodePlace) => services.find(({ name }) => name === place.service);
  const linkTo = ({ index }: NodePlace) => linkAddress(own.index, index);
  const others = nodes.filter(({ place }) => place.index !== own.index);
  const callees = others.filter(({ place }) => serviceAt(own)?.calls?.includes(place.service!));
  const ofRules = (rules ?? []).flatMap((rule) => {
    const { place } = callees.find((one) => one.place.service === calleeOf(rule)) ?? {};
    return place ? outside!.routesFor({ rule, link: linkTo(place), protocol: serviceAt(place)?.protocol }) : [];
  });
  // `before` runs as the first server, and gets the address of such a service as it is written.
  const ofUrls = (own.index === 0 ? others : callees).flatMap(({ place, service }) => {
    if (!('url' in service) || rules === undefined) return [];
    const { host, port } = addressOf(service.url);
    return { host: normalHost(host), port, to: linkTo(place).port };
  });
  return {
    ports: [
      ...callees.map(({ place }) => linkTo(place).port),
      ...others.flatMap(({ place }) => (serviceAt(place)?.external ? [] : place.ports)),
      ...[trafficPort, ...services.map(({ fixedPort }) => fixedPort)].flatMap((port) => port ?? []),
    ],
    routes: [...(await Promise.all(ofRules)).flat(), ...ofUrls],
    ownPorts: own.ports,
    refuses: rules !== undefined,
    passFile: rules === undefined && given.refusesOutside ? join(folder, `${own.name}.pass`) : undefined,
    logFile: join(folder, `${own.name}.jsonl`),
    trustFile: outside?.trust.bundle,
  };
}
