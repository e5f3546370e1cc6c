import { presets } from '../../presets/catalogue.ts';
import { keepsData } from './external.ts';
import type { Processes } from './topology.ts';

const OF_SERVER = [
  ...['start', 'upgrade', 'port', 'files', 'tls', 'ipv6', 'ready', 'leader'],
  ...['traffic', 'operations', 'read', 'write', 'login', 'setup'],
];

/** The first key that does not go with `tests`, or needs them. */
export function mistakeBesideTests(description: Processes): { path: string[]; message: string } | undefined {
  const { tests, nodes, before, services = {} } = description;
  for (const [name, service] of Object.entries(services)) {
    if (!('preset' in service) || service.image === undefined) continue;
    const path = ['services', name, 'image'];
    if (tests === undefined)
      return { path, message: 'works only beside "tests"; other runs take containers from "compose"' };
    if (presets[service.preset].inDocker === undefined)
      return { path, message: `${service.preset} cannot run from an image; leave this key out` };
  }
  if (tests === undefined) return undefined;
  const key = nodes === 1 ? OF_SERVER.find((one) => Reflect.get(description, one) !== undefined) : 'nodes';
  if (key !== undefined)
    return { path: [key], message: 'is for a server that the run starts, and "tests" need none; use two files' };
  if (before !== undefined)
    return {
      path: ['before'],
      message: 'would run outside the guard of "tests"; make it the first line of "tests.run"',
    };
  for (const [name, service] of Object.entries(services)) {
    if (!('url' in service)) continue;
    const message = keepsData(service.url)
      ? '"tests" overwrite stored data; replace the "url" by a preset, such as postgres'
      : 'cases would repeat each call to it many times; replace the "url" by a command that starts a mock';
    return { path: ['services', name], message };
  }
  if (Object.values(services).some((one) => 'preset' in one && keepsData(presets[one.preset].url(1)))) return undefined;
  return { path: ['tests'], message: 'need a store of the run; add one, as in "services: { db: postgres }"' };
}
