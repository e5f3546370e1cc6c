import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { placeholdersIn, type Service } from '@qflow/core';
import type { Hosting } from '../http/hosting.ts';
import { serviceScope } from '../http/placeholders.ts';
import type { Requests } from '../http/requests.ts';
import { WrongSetting } from '../system/wrong-setting.ts';

const OF_SERVER = ['url', 'address', 'host', 'port', 'data'];

/** @throws WrongSetting where the traffic must not or cannot be replayed */
export function checkTraffic(
  { traffic }: Requests,
  { target, directory }: Hosting,
  services: readonly Service[],
): void {
  if (traffic === undefined) return;
  const refusal = (message: string, ...path: string[]) => new WrongSetting(['traffic', ...path], message);
  if (target.attached !== undefined)
    throw refusal(
      'overwrites stored data, and this system runs already; let the run start it, by "start" or a Compose file',
    );
  const { run, env, openapi, repeatCallsTo } = traffic;
  const outside = services.filter(({ external, isStandIn }) => external && !isStandIn).map(({ name }) => name);
  const stranger = repeatCallsTo.find((name) => !outside.includes(name));
  if (stranger !== undefined)
    throw refusal(`there is no service "${stranger}" with a "url"; remove it`, 'repeatCallsTo');
  const unasked = outside.filter((name) => !repeatCallsTo.includes(name));
  if (unasked.length > 0)
    throw refusal(
      `cases repeat each call to ${unasked.join(', ')} many times; start a mock in its place, or consent with "repeatCallsTo: [${outside.join(', ')}]"`,
    );
  if (openapi !== undefined && !openapi.startsWith('{url}/') && !existsSync(resolve(directory, openapi)))
    throw refusal("there is no such file; for a document that the application serves, write '{url}/PATH'", 'openapi');

  const known = [...OF_SERVER, ...services.map(({ name }) => name)];
  // Arguments may hold braces of their own, such as a script or a route.
  const words = run === 'manual' ? [] : run.flat().filter((word) => /^([\w-]+=)?\{/.test(word));
  const unknown = [...words, ...Object.values(env)]
    .flatMap((text) => placeholdersIn(text, serviceScope))
    .find(({ name, inner }) => !known.includes(name) && inner !== 'traffic.url');
  if (unknown !== undefined)
    throw refusal(`${unknown.whole} stands for nothing; known are ${known.map((name) => `{${name}}`).join(' ')}`);
}
