import { writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';

interface Options {
  /** They lead to 192.0.2.1, where the test's own mock of the real hosts may listen at any port. */
  readonly names: readonly string[];
  /** False: the command can make no network namespace, as on many laptops. */
  readonly hasNamespaces: boolean;
}

/** The words before a command that is to run without privileges, in a network that has only loopback. */
export function offline(folder: string, { names, hasNamespaces }: Options): readonly string[] {
  const hosts = join(folder, 'hosts');
  writeFileSync(hosts, `127.0.0.1 localhost ${hostname()}\n${names.map((name) => `192.0.2.1 ${name}\n`).join('')}`);
  const script = join(import.meta.dirname, 'offline.sh');
  return ['unshare', '--map-root-user', '--net', '--mount', 'sh', script, hosts, hasNamespaces ? 'with' : 'without'];
}
