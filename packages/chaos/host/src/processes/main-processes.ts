import { readFileSync } from 'node:fs';
import { constants } from 'node:os';
import type { ProcessIdentity } from '@qflow/core';
import { membersOf } from './identity.ts';
import type { KernelView } from './process-table.ts';
import { processTable } from './process-tables/of-this-machine.ts';
import type { StopSignal } from './signals.ts';
import { listenerAmong } from './sockets.ts';

const shell = /^((ba|da|z|k|a)?sh|busybox)$/;
/** npm appends its command to its process title. */
const launcher = /^(npm|npx|pnpm|yarn|corepack|uv|uvx|poetry|pipenv|pdm|make|go|cargo|time|su|sudo|runuser)( |$)/;
const logFilter = /^(tee|cat|grep|sed|[gm]?awk|jq|ts|logger)$/;

const isNamed = (pattern: RegExp, { pid }: KernelView): boolean =>
  processTable.namesOf(pid).some((name) => pattern.test(name));

/** Whether the process only starts a program, or passes its output on. */
export const isLauncher = (view: KernelView): boolean =>
  [shell, launcher, logFilter].some((pattern) => isNamed(pattern, view));

/**
 * The processes that a stop signal is meant for: the first ones below shells and launchers. Many of those die of the signal
 * without passing it on, which says nothing about the program.
 * @param port tells the server from other children of a shell
 */
export function mainProcessesOf(tree: ProcessIdentity, signal: StopSignal, port?: number): readonly ProcessIdentity[] {
  const members = membersOf(tree);
  const listener = port === undefined ? undefined : listenerAmong(tree, port);
  const childrenOf = ({ pid }: KernelView) => members.filter(({ parent }) => parent === pid);
  const listens = (view: KernelView): boolean => view.pid === listener || childrenOf(view).some(listens);

  const isWrapper = (view: KernelView): boolean =>
    isNamed(shell, view)
      ? !hasTrap(view, signal)
      : isNamed(launcher, view) || childrenOf(view).some((child) => beginsScript(view, child));

  function mainAmong(siblings: readonly KernelView[]): readonly KernelView[] {
    const programs = siblings.filter(siblings.some(listens) ? listens : (view) => !isNamed(logFilter, view));
    return programs.flatMap((view) => {
      const below = isWrapper(view) ? mainAmong(childrenOf(view)) : [];
      return below.length > 0 ? below : [view];
    });
  }

  const roots = members.filter(({ parent }) => !members.some(({ pid }) => pid === parent));
  const found = mainAmong(roots);
  return (found.length > 0 ? found : roots).map(({ pid, startTime }) => ({ pid, startTime, bootId: tree.bootId }));
}

/** A script with a trap has its own way to stop the program. Shells also catch SIGINT by themselves, and bash every signal for an EXIT trap. */
function hasTrap({ pid }: KernelView, signal: StopSignal): boolean {
  try {
    const caught = BigInt(`0x${/^SigCgt:\s*(\w+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]}`);
    const catches = (name: StopSignal | 'SIGSEGV') => ((caught >> BigInt(constants.signals[name] - 1)) & 1n) === 1n;
    return signal !== 'SIGINT' && catches(signal) && !catches('SIGSEGV');
  } catch {
    return false;
  }
}

/** Yarn and pnpm run under the name `node`. They show by the variable that they set for a script of package.json. */
function beginsScript(parent: KernelView, child: KernelView): boolean {
  const [outer, inner] = [parent, child].map(({ pid }) => processTable.variableOf(pid, 'npm_lifecycle_event'));
  return isNamed(/^(node|bun)$/, parent) && inner !== undefined && inner !== outer;
}
