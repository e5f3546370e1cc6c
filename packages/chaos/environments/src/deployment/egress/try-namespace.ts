import { findProgram, ProgramFailed, runProgram } from '@qflow/host';
import { systemPath } from '../linux/system-path.ts';
import { openNamespace } from './namespace.ts';

/** `why` is a clause. */
export type NamespaceSupport =
  | { readonly why: string }
  | {
      readonly why: null;
      readonly isPrivileged: boolean;
      readonly countsRefusals: boolean;
      /** Why a namespace cannot let calls pass for a while, or null. */
      readonly whyNoInterception: string | null;
    };

const packages = { unshare: 'util-linux', nsenter: 'util-linux', mount: 'mount', ip: 'iproute2' };

let support: Promise<NamespaceSupport> | undefined;

/** Whether this user can run a program in a namespace with only loopback. Tries that once. */
export function tryEgressNamespace(): Promise<NamespaceSupport> {
  support ??= examine();
  return support;
}

async function examine(): Promise<NamespaceSupport> {
  if (process.platform !== 'linux') return { why: 'only Linux has network namespaces' };
  for (const [name, source] of Object.entries(packages)) {
    if (findProgram(name, systemPath()) === undefined)
      return { why: `a network namespace needs the program "${name}" (apt-get install ${source})` };
  }
  const asRoot = process.getuid?.() === 0 ? await attempt(true) : undefined;
  return asRoot?.why === null ? asRoot : attempt(false);
}

async function attempt(isPrivileged: boolean): Promise<NamespaceSupport> {
  try {
    const empty = { ports: [], routes: [] };
    const { enter, asUser, intercept, close, countsRefusals } = await openNamespace(empty, { isPrivileged });
    const whyNoInterception = await intercept(1).then(() => null, reasonOf);
    const program = enter(asUser({ executable: process.execPath, arguments: ['--version'] }, '/'));
    await runProgram([program.executable, ...program.arguments]).finally(close);
    return { why: null, isPrivileged, countsRefusals, whyNoInterception };
  } catch (error) {
    return { why: `this user cannot set up a network namespace (${reasonOf(error)})` };
  }
}

export function reasonOf(error: unknown): string {
  const { cause, message } = error as Error;
  const [reason = ''] = String((error instanceof ProgramFailed ? error.errors : cause) || message).split('\n');
  return reason.slice(0, 160);
}
