// The Python adapter has the same rules in guard/hosts.py.
import { isIP } from 'node:net';
import { hostname, networkInterfaces } from 'node:os';
import { quietly } from '../../quietly.ts';
import { files } from '../hooks/originals.ts';
import { settings } from '../tool/settings.ts';

const LOOPBACK = /^((.+\.)?localhost|127(\.\d+){3}|0\.0\.0\.0|::1?)$/;
const MOST_NAMES = 10_000;

const routes = settings.egress?.routes ?? [];
const namesByAddress = new Map<string, string>();
let ofMachine: ReadonlySet<string> | undefined;

/** In the spelling of routes. An address from a lookup gives the name that was looked up. */
export function nameOf(host: string | undefined): string {
  const plain = String(host || 'localhost')
    .toLowerCase()
    .replace(/^\[|\]$|\.$|^::ffff:(?=\d+\.)/g, '');
  return namesByAddress.get(plain) ?? plain;
}

export function isLocal(name: string): boolean {
  if (LOOPBACK.test(name)) return true;
  ofMachine ??= new Set(namesOfMachine());
  return ofMachine.has(name);
}

function namesOfMachine(): readonly string[] {
  const own = hostname().toLowerCase();
  const aliases = (quietly(() => files.readFileSync('/etc/hosts', 'utf8')) ?? '')
    .split('\n')
    .map((line) => line.replace(/#.*/, '').trim().toLowerCase().split(/\s+/))
    .filter((words) => LOOPBACK.test(words[0]!) || words.includes(own));
  const interfaces = Object.values(quietly(networkInterfaces) ?? {}).flat();
  return [own, ...aliases.flat(), ...interfaces.map((one) => one!.address)];
}

const matches = (pattern: string, name: string): boolean =>
  pattern.startsWith('*.') ? name.endsWith(pattern.slice(1)) : pattern === name;

export const hasRoute = (name: string): boolean => routes.some(({ host }) => matches(host, name));

export const routedPort = (name: string, port: number): number | undefined =>
  routes.find((one) => one.port === port && (one.host === 'localhost' ? isLocal(name) : matches(one.host, name)))?.to;

export function remember(address: string, name: string): void {
  if (isLocal(address)) return;
  if (namesByAddress.size >= MOST_NAMES) namesByAddress.delete(namesByAddress.keys().next().value!);
  namesByAddress.set(address, name);
}

/**
 * The answer to a lookup that must not leave the machine. An unnamed host gets one too, so that its refusal can name the port.
 * The address lies in a reserved range, and no hooked socket dials it.
 */
export function placeholderOf(name: string): string | undefined {
  if (name === 'localhost' || isIP(name)) return undefined;
  if (settings.egress?.refuses && name.endsWith('.localhost') && !hasRoute(name)) return '127.0.0.1';
  if (!hasRoute(name) && (!settings.egress?.refuses || isLocal(name))) return undefined;
  const hash = Buffer.from(name).reduce((sum, byte) => Math.imul(sum ^ byte, 16_777_619), 1);
  const address = [240, hash >>> 24, (hash >>> 16) & 255, (hash >>> 8) & 255].join('.');
  remember(address, name);
  return address;
}

// One thread or process may look up a name that another dials.
for (const { host } of routes) placeholderOf(host);
