import { chmodSync, existsSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Egress } from '@qflow/core';
import { isLoopback } from '@qflow/host/child';
import { run } from '../../linux/programs.ts';
import { routedAddressOf } from '../addresses.ts';
import { NAME_SERVER, SEARCH_DOMAIN } from './names.ts';

/** Of Debian, Fedora, SUSE and Alpine. */
const bundles = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/tls/certs/ca-bundle.crt',
  '/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem',
  '/etc/ssl/ca-bundle.pem',
  '/etc/ssl/cert.pem',
];
/** These daemons resolve names outside of the namespace, for callers on their Unix sockets. */
const resolvers = ['/var/run/nscd/socket', '/run/systemd/resolve/io.systemd.Resolve'];

const textOf = (path: string): string => (existsSync(path) ? readFileSync(path, 'utf8') : '');

/** Covers the machine's files about names and certificates, in the mount namespace of this process. @param root of the programs there */
export async function coverSystemFiles(
  { routes, trustFile }: Pick<Egress, 'routes' | 'trustFile'>,
  root = '/',
): Promise<void> {
  const trusted = trustFile === undefined ? undefined : readFileSync(trustFile, 'utf8');
  const texts: readonly (readonly [path: string, text: string])[] = [
    ['/etc/resolv.conf', `nameserver ${NAME_SERVER}\nsearch ${SEARCH_DOMAIN}\n`],
    ['/etc/nsswitch.conf', `hosts: files dns\n${textOf('/etc/nsswitch.conf').replace(/^\s*hosts\s*:.*/gm, '')}`],
    ['/etc/hosts', loopbackNamesIn(textOf('/etc/hosts'), routes)],
    ...resolvers.map((path) => [path, ''] as const),
    ...(trusted === undefined ? [] : bundles.map((path) => [path, trusted] as const)),
  ];
  const byFile = new Map(
    texts.filter(([path]) => existsSync(path)).map(([path, text]) => [join(root, realpathSync(path)), text]),
  );
  const folder = mkdtempSync(join(tmpdir(), 'qflow-chaos-mounts-'));
  const remove = (): void => rmSync(folder, { recursive: true, force: true });
  process.once('exit', remove);
  await Promise.all(
    [...byFile]
      .filter(([path]) => existsSync(path))
      .map(([path, text], number) => {
        const file = join(folder, `${number}`);
        writeFileSync(file, text);
        // A program of root may switch to another user.
        chmodSync(file, 0o644);
        return run(['mount', '-n', '--bind', file, path]);
      }),
  );
  // A mount keeps its file without a name.
  remove();
}

/** An alias such as `db` still leads to a port of the run. */
function loopbackNamesIn(hosts: string, routes: Egress['routes']): string {
  const lines = hosts.split('\n').map((line) => {
    const [address = '', ...names] = line.replace(/#.*/, '').trim().split(/\s+/);
    const kept = names.filter((name) => routedAddressOf(name.toLowerCase(), routes) === undefined);
    return isLoopback(address) && kept.length > 0 ? `${address} ${kept.join(' ')}\n` : '';
  });
  return lines.join('');
}
