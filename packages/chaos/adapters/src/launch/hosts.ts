/**
 * The rules for hosts. The tool computes them before it starts a command, and both adapters only look them up.
 *
 * Say /etc/hosts has `127.0.0.1 db`, and the run has a route for `api.stripe.com`. Then `db` is local, so `db:5000` counts as
 * `localhost:5000`. A lookup of `api.stripe.com` gives the placeholder 240.0.0.1, and a connection to that address takes the route.
 */
import { readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { hostname } from 'node:os';
import type { Settings } from '../contract.ts';
import { quietly } from '../quietly.ts';

export interface Hosts {
  /** Matches the spellings of loopback. Python reads this pattern too. */
  readonly loopback: string;
  /** The other names and addresses of this machine. */
  readonly local: readonly string[];
  /** The address for each name that has a route of its own. They lie in 240.0.0.0/8, where no real host does. */
  readonly placeholders: Readonly<Record<string, string>>;
}

/** A connection to an unspecified address, `0.0.0.0`, `0` or `::`, goes to loopback too. */
const LOOPBACK = /^((.+\.)?localhost|127(\.[0-9]+){3}|0(\.0\.0\.0)?|::1?)$/;

/** The rules travel in a variable, which Linux limits to 128 KB. An ad blocker may fill /etc/hosts with far more. */
const MOST_LOCAL_NAMES = 300;

export function localNamesIn(hostsFile: string, ownName: string): readonly string[] {
  const aliases = hostsFile
    .split('\n')
    .map((line) => line.replace(/#.*/, '').trim().toLowerCase().split(/\s+/))
    .filter((words) => LOOPBACK.test(words[0]!) || words.includes(ownName));
  return [...new Set([ownName, ...aliases.flat()])].slice(0, MOST_LOCAL_NAMES);
}

export function withHosts(settings: Settings): Settings & { readonly hosts: Hosts } {
  const routed = new Set(settings.egress?.routes.map(({ host }) => host));
  const names = [...routed].filter((host) => host !== 'localhost' && !host.startsWith('*.') && isIP(host) === 0);
  const placeholders = Object.fromEntries(names.map((name, place) => [name, placeholderAt(place)]));
  const local = localNamesIn(quietly(() => readFileSync('/etc/hosts', 'utf8')) ?? '', hostname().toLowerCase());
  return { ...settings, hosts: { loopback: LOOPBACK.source, local, placeholders } };
}

const placeholderAt = (place: number): string => `240.0.${Math.floor(place / 250)}.${(place % 250) + 1}`;
