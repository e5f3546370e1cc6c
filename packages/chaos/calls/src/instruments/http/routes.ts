import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import { type CaseRun, messageOf } from '@qflow/core';
import { decodeUtf8, readText } from '@qflow/host';
import type { Application } from '@qflow/systems';
import { escapeRegExp } from 'es-toolkit';
import { parse } from 'yaml';
import { firstServerOf, trafficSettingsOf } from '../settings.ts';
import type { HttpRequest } from './message.ts';
import { replay } from './replay.ts';

const MOST_DOCUMENT_BYTES = 32_000_000;
const DOCUMENT_WITHIN_MS = 60_000;
const METHODS = ['get', 'post', 'put', 'patch', 'delete'];

interface Route {
  /** Such as `POST /orders/{id}`. */
  readonly name: string;
  readonly pattern: RegExp;
}

const loaded = new WeakMap<Application, readonly Route[]>();
const parameter = /\{[^{}]*\}/g;

export const withStars = (name: string): string => name.replace(parameter, '*');

/** `*` stands for any text, and `{id}` for one parameter. `POST /graphql` also has the operations of that path. */
export function matchesEndpoint(patterns: readonly string[], name: string): boolean {
  const plain = withStars(name);
  return patterns.some((pattern) => {
    const parts = pattern.split(/\*+/).map((part) => escapeRegExp(withStars(part)));
    return new RegExp(`^${parts.join('.*')}( .+)?$`).test(plain);
  });
}

/** The route of `traffic.openapi` that has this request. */
export const documentedRouteOf = (application: Application, { method, url }: HttpRequest): string | undefined =>
  loaded.get(application)?.find(({ pattern }) => pattern.test(`${method} ${url.split('?')[0]}`))?.name;

export const documentedWrites = (application: Application): readonly string[] =>
  (loaded.get(application) ?? []).map(({ name }) => name).filter((name) => !name.startsWith('GET '));

export async function loadRoutes(run: CaseRun, application: Application): Promise<void> {
  const { openapi } = trafficSettingsOf(application);
  if (openapi === undefined) return;
  try {
    loaded.set(application, routesIn(await documentAt(openapi, run, application)));
  } catch (thrown) {
    run.signal.throwIfAborted();
    throw new Error(`"traffic.openapi" cannot be read from ${openapi}: ${messageOf(thrown).split('\n')[0]}`);
  }
}

async function documentAt(source: string, run: CaseRun, application: Application): Promise<string> {
  if (!source.startsWith('{url}/')) {
    const path = resolve(application.hosting.directory, source);
    if (statSync(path).size > MOST_DOCUMENT_BYTES) throw new Error(`it is larger than ${MOST_DOCUMENT_BYTES / 1e6} MB`);
    return readText(source, application.hosting.directory);
  }
  const request = { method: 'GET', url: source.slice('{url}'.length), headers: {}, body: Buffer.alloc(0) };
  const response = await replay(run, application, firstServerOf(run.cluster), request, DOCUMENT_WITHIN_MS);
  if (typeof response === 'string') throw new Error('the server does not respond');
  if (response.status !== 200) throw new Error(`the server responds with ${response.status}`);
  return decodeUtf8(response.body, 'the response');
}

/** `/orders/search` comes before `/orders/{id}`. */
function routesIn(text: string): readonly Route[] {
  const { paths, basePath, servers } = Object(
    /^\s*\{\s*"/.test(text) ? JSON.parse(text) : parse(text, { logLevel: 'error' }),
  );
  if (typeof paths !== 'object' || paths === null) throw new Error('it has no "paths", so it is no OpenAPI document');
  const { url = basePath ?? '', variables } = Object(servers?.[0]);
  const base = String(url)
    .replace(parameter, (whole) => variables?.[whole.slice(1, -1)]?.default ?? '')
    .replace(/^([^/]*\/\/)?[^/]*|\/$/g, '');
  const parametersOf = (name: string): number => name.split(parameter).length;
  return Object.entries(paths)
    .flatMap(([path, item]) =>
      METHODS.filter((one) => one in Object(item)).map((one) => `${one.toUpperCase()} ${base}${path}`),
    )
    .sort((one, other) => parametersOf(one) - parametersOf(other))
    .map((name) => ({
      name,
      pattern: new RegExp(`^${name.replace(/\/$/, '').split(parameter).map(escapeRegExp).join('[^/]+')}/?$`),
    }));
}
