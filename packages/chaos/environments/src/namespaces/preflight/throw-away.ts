import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { type ProgramFailed, runProgram, spawnProcess } from '@qflow/host';
import { systemPath } from '../../deployment/linux/system-path.ts';
import type { Command } from './attempts.ts';

/** A user and network namespace to try things in; gone with `close`, and with this process. */
export interface ThrowAway {
  /** Why this command failed in there, or null. */
  whyNot(command: Command): Promise<Failure | null>;
  close(): Promise<void>;
}

export interface Failure {
  /** Absent: its program is not on this machine. */
  readonly complaint?: string;
}

/** Null, with why, where this machine lets this user make none. */
export async function openThrowAway(): Promise<ThrowAway | Failure> {
  const holder = await spawned(['unshare', '--user', '--map-root-user', '--net', '--', 'cat']);
  if (holder === null) {
    return {};
  }
  const { child, identity, exited } = holder;
  const complaints = text(child.stderr!);
  child.stdin!.on('error', () => undefined);
  // It says back what it is told once it is in its namespaces.
  const echoed = once(child.stdout!, 'data').then(() => true);
  child.stdin!.write('.');
  if (!(await Promise.race([echoed, exited.then(() => false)]))) {
    return { complaint: oneLine(await complaints) };
  }
  const inside = ['nsenter', `--target=${identity.pid}`, '--user', '--net', '--preserve-credentials', '--'];
  return {
    async whyNot({ words, input = '' }) {
      try {
        const { errors } = await runProgram([...inside, ...words], { input, variables: { PATH: systemPath() } });
        return /not supported|permitted/.test(errors) ? { complaint: oneLine(errors) } : null;
      } catch (error) {
        const { failure, errors, message } = error as ProgramFailed;
        // nsenter tells a program that is missing from one that fails by 127 alone.
        const isMissing = failure.kind === 'not-started' || (failure.kind === 'exit' && failure.exitCode === 127);
        return isMissing ? {} : { complaint: oneLine(errors || message) };
      }
    },
    async close() {
      child.stdin!.destroy();
      await exited;
    },
  };
}

const spawned = ([executable = '', ...words]: readonly string[]) =>
  spawnProcess({
    executable,
    arguments: words,
    environment: { PATH: systemPath() },
    stdio: ['pipe', 'pipe', 'pipe'],
  }).catch(() => null);

const oneLine = (said: string): string => said.trim().split('\n')[0]?.slice(0, 160) || 'it did not say why';
