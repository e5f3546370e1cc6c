// Some clients look up a name themselves, and then dial its address.
import dns from 'node:dns';
import { isIP } from 'node:net';
import { nextTick } from '../hooks/originals.ts';
import { type Internal, wrap } from '../hooks/wrap.ts';
import { settings } from '../tool/settings.ts';
import { checkForeign } from './connections.ts';
import { hasRoute, isLocal, nameOf, placeholderOf, remember } from './hosts.ts';

const QUERIES = /^(lookup|resolve|reverse)/;

const failure = (code: string, hostname: string) => Object.assign(new Error(`${code} ${hostname}`), { code, hostname });

/** Undefined: the real resolver answers. */
function answerTo(method: string, name: string, options: Internal): Error | unknown[] | undefined {
  const placeholder = placeholderOf(name);
  if (placeholder === undefined && !settings.egress?.refuses) return undefined;
  if (method === 'lookupService' && isLocal(name)) return undefined;
  if (method === 'lookupService' || method === 'reverse') return failure('ENOTFOUND', name);
  const type = method !== 'resolve' ? method : typeof options === 'string' ? options : 'A';
  const address = placeholder ?? (isLocal(name) ? '127.0.0.1' : name);
  if (type === 'A' || type === 'resolve4') return [options?.ttl ? { address, ttl: 60 } : address];
  const isEmpty = type === 'AAAA' || type === 'resolve6' || hasRoute(name) || isLocal(name);
  return isEmpty ? failure('ENODATA', name) : checkForeign({ host: name });
}

function noted(name: string, result: Internal): unknown {
  for (const one of [result].flat()) {
    const address = one?.address ?? one;
    if (typeof address === 'string' && isIP(address)) remember(address, name);
  }
  return result;
}

function hook(owner: object, method: string, style: 'callback' | 'promise'): void {
  wrap(owner, method, (query, args) => {
    const [host, ...rest] = args;
    const done = style === 'callback' ? rest.pop() : undefined;
    if (typeof host !== 'string' || (style === 'callback' && typeof done !== 'function')) return query(...args);
    const name = nameOf(host);
    // `lookup` returns an address as it is, in the form that the options ask for.
    const asked = placeholderOf(name) ?? host;
    const answer = method === 'lookup' ? undefined : answerTo(method, name, rest[0]);
    if (answer instanceof Error) return done ? nextTick(done, answer) : Promise.reject(answer);
    if (answer !== undefined) return done ? nextTick(done, null, answer) : Promise.resolve(answer);
    if (!done) return query(asked, ...rest).then((result: unknown) => noted(name, result));
    return query(asked, ...rest, function (this: unknown, ...results: unknown[]) {
      noted(name, results[1]);
      return done.apply(this, results);
    });
  });
}

export function guardLookups(): void {
  for (const module of [dns, dns.promises]) {
    for (const owner of [module, module.Resolver.prototype]) {
      const methods = Object.getOwnPropertyNames(owner).filter((name) => QUERIES.test(name));
      for (const method of methods) hook(owner, method, module === dns ? 'callback' : 'promise');
    }
  }
}
