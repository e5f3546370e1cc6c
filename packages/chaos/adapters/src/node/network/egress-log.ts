import type { EgressLine } from '../../contract.ts';
import { quietly } from '../../quietly.ts';
import { files } from '../hooks/originals.ts';
import { settings } from '../tool/settings.ts';
import { isLocal } from './hosts.ts';

/** Above this size the log gets no repeated attempts, and above twice this size nothing. */
const FULL_BYTES = 8 * 2 ** 20;
const MOST_ADDRESSES = 1000;
const MOST_HOST_LENGTH = 253;

const logged = new Set<string>();

function append(line: EgressLine, mostBytes: number): void {
  quietly(() => {
    const descriptor = files.openSync(settings.egress!.logFile, 'a');
    try {
      // A single write keeps the lines of several processes apart.
      if (files.fstatSync(descriptor).size < mostBytes) files.writeSync(descriptor, `${JSON.stringify(line)}\n`);
    } finally {
      files.closeSync(descriptor);
    }
  });
}

export const logPid = (): void => append({ pid: process.pid }, 2 * FULL_BYTES);

export function logAddress(name: string, port: number, outcome: 'refused' | 'dialled'): void {
  const host = isLocal(name) ? 'localhost' : name.slice(0, MOST_HOST_LENGTH);
  const line = Number.isInteger(port) && port > 0 && port < 2 ** 16 ? { host, port } : { host };
  const key = `${host}:${port}`;
  if (!logged.has(key) && logged.size < MOST_ADDRESSES) {
    logged.add(key);
    append(line, 2 * FULL_BYTES);
  } else if (outcome === 'refused') append(line, FULL_BYTES);
}
