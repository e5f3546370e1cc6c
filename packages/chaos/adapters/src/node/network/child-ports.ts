// A child without an adapter, such as a browser, claims no port. Only Linux shows its listeners.

import { quietly } from '../../quietly.ts';
import { files } from '../hooks/originals.ts';

const LISTENING = '0A';

const textOf = (path: string): string => quietly(() => files.readFileSync(path, 'utf8')) ?? '';
const pathsIn = (folder: string) => (quietly(() => files.readdirSync(folder)) ?? []).map((name) => `${folder}/${name}`);

const descendantsOf = (pid: string): readonly string[] =>
  pathsIn(`/proc/${pid}/task`)
    .flatMap((thread) => textOf(`${thread}/children`).match(/\d+/g) ?? [])
    .flatMap((child) => [child, ...descendantsOf(child)]);

export function isPortOfChild(port: number): boolean {
  const descriptors = descendantsOf('self').flatMap((pid) => pathsIn(`/proc/${pid}/fd`));
  if (descriptors.length === 0) return false;
  const open = new Set(descriptors.map((path) => quietly(() => files.readlinkSync(path))));
  return (textOf('/proc/net/tcp') + textOf('/proc/net/tcp6')).split('\n').some((line) => {
    const { 1: address = '', 3: state, 9: inode } = line.trim().split(/\s+/);
    return state === LISTENING && Number.parseInt(address.slice(-4), 16) === port && open.has(`socket:[${inode}]`);
  });
}
