import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import type { ProcessIdentity } from '@qflow/core';
import { type ProgramFailed, runProgram, type SpawnedProcess, SpawnFailed, spawnProcess } from '@qflow/host';
import { systemPath } from '../../deployment/linux/system-path.ts';
import { usualWire, type WireNode, type WireSettings, wireCommands } from './wire.ts';

/** This host cannot lay the wire, or not this one. */
export class WireNotLaid extends Error {
  override readonly name = 'WireNotLaid';
}

/** A wire that is laid, in namespaces of its own. */
export interface Wire {
  readonly nodes: readonly WireNode[];
  readonly settings: WireSettings;
  /** Keeps the namespaces: they end with it, once nothing runs in them any more. */
  readonly holder: ProcessIdentity;
  /** Before the words of a command: runs it where the switch has to run. It becomes the program, with the same pid. */
  readonly enterSwitch: readonly string[];
  /** The same for the namespace of a node. @throws RangeError when there is no such node */
  enter(name: string): readonly string[];
  /** Ends the holder. What runs in the namespaces goes on, and keeps them. Idempotent. */
  close(): Promise<void>;
}

/**
 * Lays a wire for these nodes without any privilege.
 * @param mark the deployment that the holder belongs to
 * @throws WireNotLaid that says which command failed, and why
 */
export async function openWire(
  nodes: readonly WireNode[],
  { settings = usualWire, mark }: { readonly settings?: WireSettings; readonly mark?: string } = {},
): Promise<Wire> {
  const held = await hold(mark);
  const target = `--target=${held.identity.pid}`;
  const inside = ['nsenter', '--preserve-credentials', '--user', '--mount', target];
  const enterSwitch = [...inside, '--net', '--'];
  const close = async (): Promise<void> => {
    held.child.stdin?.destroy();
    await held.exited;
  };
  try {
    // Names of namespaces live under /run, where this user may write nothing.
    await run([...enterSwitch, 'mount', '-t', 'tmpfs', 'tmpfs', '/run'], '');
    for (const { executable, arguments: words, input } of wireCommands(nodes, settings)) {
      await run([...enterSwitch, executable, ...words], input);
    }
  } catch (error) {
    await close();
    throw error;
  }
  return {
    nodes,
    settings,
    holder: held.identity,
    enterSwitch,
    enter(name) {
      if (!nodes.some((node) => node.name === name)) {
        throw new RangeError(`There is no node "${name}" on this wire.`);
      }
      return [...inside, '--', 'nsenter', `--net=/run/netns/${name}`, '--'];
    },
    close,
  };
}

/** A process in new namespaces that ends when whoever started it does: it reads what nobody writes. */
async function hold(mark: string | undefined): Promise<SpawnedProcess> {
  const held = await spawn(['unshare', '-Urnm', '--propagation', 'private', 'cat'], mark);
  const complaints = text(held.child.stderr!);
  held.child.stdin!.on('error', () => undefined);
  // It says back what it is told once it is in its namespaces.
  const echoed = once(held.child.stdout!, 'data').then(() => true);
  held.child.stdin!.write('.');
  if (!(await Promise.race([echoed, held.exited.then(() => false)]))) {
    throw new WireNotLaid(
      `This host lets this user make no namespaces: ${oneLine(await complaints)}. ` +
        'Allow unprivileged user namespaces (sysctl kernel.unprivileged_userns_clone, user.max_user_namespaces, ' +
        'kernel.apparmor_restrict_unprivileged_userns).',
    );
  }
  return held;
}

async function run(command: readonly string[], input: string): Promise<void> {
  await runProgram(command, { input, variables: { PATH: systemPath() } }).catch(
    ({ errors, message }: ProgramFailed) => {
      const start = command.lastIndexOf('--') + 1;
      throw new WireNotLaid(`"${command.slice(start).join(' ')}" failed: ${oneLine(errors || message)}.`);
    },
  );
}

async function spawn([executable = '', ...words]: readonly string[], mark?: string): Promise<SpawnedProcess> {
  try {
    return await spawnProcess({
      executable,
      arguments: words,
      environment: { PATH: systemPath() },
      ...(mark === undefined ? {} : { mark }),
      stdio: ['pipe', 'pipe', 'pipe'],
    });
  } catch (error) {
    throw error instanceof SpawnFailed ? new WireNotLaid(error.message) : error;
  }
}

const oneLine = (said: string): string =>
  said
    .trim()
    .replace(/\s*\n\s*/g, '; ')
    .replace(/\.$/, '') || 'it did not say why';
