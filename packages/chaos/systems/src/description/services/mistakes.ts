import { CLIENTS } from '@qflow/core';
import { placeholders, tellsWhereToListen, unknownIn } from '../../http/placeholders.ts';
import { presets } from '../../presets/catalogue.ts';
import { databasePartsOf } from '../../system/database-url.ts';
import { formationPlaceholders, formationTexts } from '../formation/schema.ts';
import { protocolOf } from './external.ts';
import { hasFiles } from './files.ts';
import { referencesIn, withoutForeignBraces } from './references.ts';
import type { WrittenService } from './schema.ts';
import { mistakeBesideTests } from './tests.ts';
import { definitionsOf, OUTSIDE, type Processes, SERVER, textsOf, topologyOf } from './topology.ts';

type Path = (string | number)[];

interface Mistake {
  readonly path: Path;
  readonly message: string;
}

/** Names of other placeholders, nodes and logs. */
const reserved = new RegExp(
  `^(${SERVER}(-\\d+)?|${CLIENTS}|before|initdb|key|value|expected|write|login|events|url|pid)$`,
);

/** The first mistake in the services and placeholders of a description. */
export function mistakeInProcesses(description: Processes): Mistake | undefined {
  const mistake =
    mistakeBesideTests(description) ??
    inNames(description)[0] ??
    inOutside(description)[0] ??
    inPeerArguments(description) ??
    inPlaceholders(description)[0];
  // Ports and addresses may stand in templates, which the hosting reads.
  if (hasFiles(description) && description.templates === undefined) return mistake;
  return mistake ?? inServices(description)[0] ?? inServer(description);
}

function inPeerArguments({ start = [], peer, env }: Processes): Mistake | undefined {
  if (peer === undefined) return undefined;
  const isInWord = (word: string): boolean => word.includes('{peer-args}') && word !== '{peer-args}';
  const message = '{peer-args} stands for several words of a command, so it has to be a word of its own';
  if (start.some(isInWord)) return { path: ['start'], message };
  const [name] = Object.entries(env).find(([, value]) => value.includes('{peer-args}')) ?? [];
  return name === undefined ? undefined : { path: ['env', name], message };
}

function inServer(description: Processes): Mistake | undefined {
  const { nodes, start, port } = description;
  const texts = [...textsOf(definitionsOf(description).get(SERVER)!), ...(description.initialize?.flat() ?? [])];
  const hasPort = port !== undefined || texts.some(tellsWhereToListen);
  const message =
    'must tell each node where to listen: put {port} or {address} in it, or in "env"; or say which port it always takes, as in "port: 8080"';
  return hasPort || start === undefined || typeof nodes !== 'number' ? undefined : { path: ['start'], message };
}

/** The words that may follow the name of a service and a dot. */
function partsOf(service: WrittenService | undefined): readonly string[] {
  if (service === undefined || 'start' in service) return ['host', 'port', 'data'];
  if ('url' in service) return ['host', 'port', ...databasePartsOf(service.url).keys()];
  const { url, inboxUrl } = presets[service.preset];
  return ['host', 'port', 'data', ...(inboxUrl ? ['inbox'] : databasePartsOf(url(1)).keys())];
}

const inNames = ({ services = {} }: Processes): readonly Mistake[] =>
  Object.keys(services).flatMap((name) => {
    const path = ['services', name];
    if (!/^[a-z][a-z0-9-]{0,31}$/.test(name)) {
      return { path, message: 'the name must be up to 32 lower-case letters, digits and hyphens, a letter first' };
    }
    const isTaken = reserved.test(name) || Object.hasOwn(placeholders, `{${name}}`);
    return isTaken ? { path, message: `the name "${name}" is reserved; choose another` } : [];
  });

function inOutside({ outside, services = {} }: Processes): readonly Mistake[] {
  if (outside !== undefined && OUTSIDE in services)
    return [{ path: ['services', OUTSIDE], message: 'the hosts under "outside" have this name; choose another' }];
  return (outside ?? []).flatMap(({ key, service: name }) => {
    if (name === undefined) return [];
    const [service, path] = [Object.hasOwn(services, name) ? services[name] : undefined, ['outside', key, 'service']];
    if (service === undefined) return { path, message: `there is no service "${name}"; add it under "services"` };
    const isEncrypted = 'url' in service && protocolOf(service.url) === undefined;
    return isEncrypted
      ? { path, message: `${name} would get these calls without TLS; give it a plain "url", such as http://` }
      : [];
  });
}

function inPlaceholders(description: Processes): readonly Mistake[] {
  const { nodes, services } = description;
  const names = services === undefined ? [] : [...Object.keys(services), SERVER];
  const known = [
    ...names.map((name) => `{${name}}`),
    ...Object.keys(placeholders),
    ...formationPlaceholders(description),
  ];
  const texts = [
    ...placedTexts([], description),
    ...formationTexts(description),
    ...Object.entries(description.commands ?? {}).map(
      ([name, words]): PlacedText => ({ path: ['commands', name], text: words.join(' ') }),
    ),
    ...placedTexts(['tests'], { env: description.tests?.env ?? {} }),
    ...(typeof nodes === 'number' ? [] : nodes).flatMap((node, index) => placedTexts(['nodes', index], node)),
    ...Object.entries(services ?? {}).flatMap(([name, one]) =>
      'start' in one ? placedTexts(['services', name], one) : [],
    ),
  ];
  return texts.flatMap(({ path, text, keepsBraces }: PlacedText) => {
    const references = services === undefined ? [] : referencesIn(text);
    const hasKnownForm = ({ path: part }: (typeof references)[number]) =>
      [undefined, 'host', 'port', 'jdbc'].includes(part);
    const wrong = references.find(
      ({ name, path: part }) => names.includes(name) && part !== undefined && !partsOf(services?.[name]).includes(part),
    );
    if (wrong !== undefined) {
      const { whole, name } = wrong;
      const parts = partsOf(services?.[name]).map((part) => `{${name}.${part}}`);
      return { path, message: `${whole} stands for nothing; this service has {${name}} ${parts.join(' ')}` };
    }
    if (keepsBraces) return [];
    const strangers = references.filter((one) => !names.includes(one.name) && hasKnownForm(one));
    const unknown = [...unknownIn(text), ...strangers.map(({ whole }) => whole)].find(
      (whole) => !known.includes(whole),
    );
    return unknown === undefined
      ? []
      : { path, message: `${unknown} stands for nothing; known are ${known.join(' ')}` };
  });
}

interface PlacedText {
  readonly path: Path;
  readonly text: string;
  /** Its unknown braces belong to a language of the program's. */
  readonly keepsBraces?: boolean | undefined;
}

const placedTexts = (
  path: Path,
  keys: Partial<Pick<Processes, 'start' | 'upgrade' | 'before' | 'env' | 'keepBraces' | 'templates'>>,
): readonly PlacedText[] => [
  ...(['start', 'upgrade', 'before'] as const).map((key) => ({
    path: [...path, key],
    text: keys[key]?.flat().join(' ') ?? '',
  })),
  ...Object.entries(keys.env ?? {}).map(([name, text]) => ({
    path: [...path, 'env', name],
    text,
    keepsBraces: keys.keepBraces?.includes(name),
  })),
  ...Object.entries(keys.templates ?? {}).map(([name, text]) => ({
    path: [...path, 'files', name],
    text: withoutForeignBraces(text),
    keepsBraces: true,
  })),
];

function inServices(description: Processes): readonly Mistake[] {
  const definitions = definitionsOf(description);
  const [, ...others] = topologyOf(description);
  return others.flatMap(({ name, role, isStandIn }) => {
    if (isStandIn) return [];
    const [service, path] = [definitions.get(name)!, ['services', name]];
    if ('start' in service) {
      const needsPort = role === 'dependency' || service.ready !== undefined;
      const hasPort = service.port !== undefined || textsOf(service).some(tellsWhereToListen);
      const message = 'must be told where to listen: put {port} in its command or in "env", or give its fixed "port"';
      return needsPort && !hasPort ? { path, message } : [];
    }
    if (role === 'worker')
      return {
        path,
        message: `no service is told its address; put {${name}} in "env" or in a command${'preset' in service ? ', or give the "port" that the application has built in' : ''}`,
      };
    if ('url' in service) return [];
    const [rival] =
      [...definitions, ['"traffic"', description.traffic ?? {}] as const].find(
        ([other, one]) => other !== name && 'port' in one && one.port !== undefined && one.port === service.port,
      ) ?? [];
    if (rival !== undefined)
      return { path: [...path, 'port'], message: `${rival} has this port too; give each its own` };
    const fixed = Object.keys(service.settings).find((key) => presets[service.preset].fixedSettings.test(key));
    if (fixed === undefined) return [];
    const remedy = /(^|\.)port$/i.test(fixed) ? 'write "port" beside "preset"' : 'remove it';
    return { path: [...path, 'settings', fixed], message: `the preset sets this itself; ${remedy}` };
  });
}
