// Looks hosts up in the rules of launch/hosts.ts. tests/adapters/egress/hosts.system.test.ts holds both adapters to one table.
import { isIP } from 'node:net';
import os from 'node:os';
import { type Internal, wrap } from '../hooks/wrap.ts';
import { settings } from '../tool/settings.ts';

const MOST_NAMES = 10_000;

const routes = settings.egress?.routes ?? [];
const loopback = new RegExp(settings.hosts.loopback);
const local = new Set(settings.hosts.local);
const placeholders = new Map(Object.entries(settings.hosts.placeholders));
const routedNames = new Map([...placeholders].map(([name, address]) => [address, name]));
const lookedUpNames = new Map<string, string>();

/** Spells a host as routes do. An address from a lookup gives the name that was looked up. */
export function nameOf(host: string | undefined): string {
  const plain = String(host || 'localhost')
    .toLowerCase()
    .replace(/\.$|^::ffff:(?=\d+\.)/g, '');
  return routedNames.get(plain) ?? lookedUpNames.get(plain) ?? plain;
}

export const isLocal = (name: string): boolean => local.has(name) || loopback.test(name);

/** The address of an interface counts as local once the program has asked the system for it. */
export function watchInterfaces(): void {
  wrap(os, 'networkInterfaces', (list) => {
    const interfaces = list();
    for (const { address } of Object.values<Internal>(interfaces).flat()) local.add(address);
    return interfaces;
  });
}

const matches = (pattern: string, name: string): boolean =>
  pattern.startsWith('*.') ? name.endsWith(pattern.slice(1)) : pattern === name;

export const hasRoute = (name: string): boolean => routes.some(({ host }) => matches(host, name));

export const routedPort = (name: string, port: number): number | undefined =>
  routes.find((one) => one.port === port && (one.host === 'localhost' ? isLocal(name) : matches(one.host, name)))?.to;

export function remember(address: string, name: string): void {
  if (isLocal(address)) return;
  if (lookedUpNames.size >= MOST_NAMES) lookedUpNames.delete(lookedUpNames.keys().next().value!);
  lookedUpNames.set(address, name);
}

/**
 * Answers a lookup that must not leave the machine with a reserved address, which no hooked socket dials. The tool cannot list the
 * names under a wildcard, or the unnamed ones, whose refusal should name the port. These get their FNV hash in 241.0.0.0/8.
 */
export function placeholderOf(name: string): string | undefined {
  if (placeholders.has(name)) return placeholders.get(name);
  if (name === 'localhost' || isIP(name)) return undefined;
  if (settings.egress?.refuses && name.endsWith('.localhost') && !hasRoute(name)) return '127.0.0.1';
  if (!hasRoute(name) && (!settings.egress?.refuses || isLocal(name))) return undefined;
  const hash = Buffer.from(name).reduce((sum, byte) => Math.imul(sum ^ byte, 16_777_619), 1);
  const address = [241, hash >>> 24, (hash >>> 16) & 255, (hash >>> 8) & 255].join('.');
  remember(address, name);
  return address;
}
