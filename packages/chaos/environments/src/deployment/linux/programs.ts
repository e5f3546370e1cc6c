import { type ChildProcess, spawn } from 'node:child_process';
import { readlinkSync } from 'node:fs';
import { hostClock, tried, until } from '@qflow/host/child';
import { type ProgramFailed, runProgram } from '@qflow/host/programs';

// Inside the user namespace. All of these carry the mark of their deployment, as they inherit it.

const environment: NodeJS.ProcessEnv = { ...process.env };
// The channel to the framework belongs to this process alone.
delete environment.NODE_CHANNEL_FD;

export const networkOf = (pid: number): string => `/proc/${pid}/ns/net`;

/** Before the words of a program: runs it in the network namespace that this process is in. */
export const inNetworkOf = (pid: number): readonly [string, ...string[]] => [
  'nsenter',
  `--net=${networkOf(pid)}`,
  '--',
];

/** Starts a program in a new network namespace, which lives as long as it does. Resolves once it is there. */
export async function spawnInNewNetwork(
  program: readonly string[],
  stdio: readonly ('pipe' | 'ignore' | 'inherit' | 'ipc')[],
): Promise<ChildProcess> {
  const child = spawnHere(['unshare', '--net', '--', ...program], stdio);
  const own = readlinkSync(networkOf(process.pid));
  let ended = false;
  child.once('exit', () => {
    ended = true;
  });
  await until(hostClock, () => ended || networkNow(child.pid) !== own, { withinMs: Infinity, everyMs: 1 });
  if (ended) {
    throw new Error(`${program[0]} ended at once`);
  }
  return child;
}

export function spawnHere(
  [executable = '', ...words]: readonly string[],
  stdio: readonly ('pipe' | 'ignore' | 'inherit' | 'ipc')[],
): ChildProcess {
  const child = spawn(executable, words, { stdio: [...stdio], env: environment });
  // Whoever waits for it hears of its end.
  child.on('error', () => undefined);
  return child;
}

const networkNow = (pid: number | undefined): string | undefined => tried(() => readlinkSync(networkOf(pid ?? 0)));

/** Runs a program to its end. Resolves with what it wrote. @throws Error with what it complained of */
export async function run(program: readonly string[], input = '', directory = '.'): Promise<string> {
  try {
    return (await runProgram(program, { input, directory, variables: environment })).output;
  } catch (error) {
    const { message, errors } = error as ProgramFailed;
    const name = program.slice(program.indexOf('--') + 1).slice(0, 3);
    const complaints = errors.trim().replace(/\s*\n\s*/g, '; ');
    throw new Error(`${name.join(' ')} failed: ${complaints.slice(0, 300) || message}`);
  }
}
