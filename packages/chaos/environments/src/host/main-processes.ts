import { basename } from 'node:path';
import type { ProcessIdentity } from '@qflow/core';
import { membersOf } from './identity.ts';
import type { KernelView } from './process-table.ts';
import { processTable } from './process-tables/of-this-machine.ts';
import { listenerAmong } from './sockets.ts';

const shell = /^((ba|da|z|k|a)?sh|busybox)$/;
/** npm appends its command to its process title. */
const launcher = /^(npm|npx|pnpm|yarn|corepack|uv|uvx|poetry|pipenv|pdm|make|go|cargo|time|su|sudo|runuser)( |$)/;
const logFilter = /^(tee|cat|grep|sed|[gm]?awk|jq|ts|logger)$/;

const isNamed = (pattern: RegExp, { pid }: KernelView): boolean =>
  processTable.namesOf(pid).some((name) => pattern.test(name) || pattern.test(basename(name)));

/**
 * The processes that a stop signal is meant for: the first ones below shells and launchers. Many of those die of the signal
 * without passing it on, which says nothing about the program.
 * @param port tells the server from other children of a shell
 */
export function mainProcessesOf(tree: ProcessIdentity, port?: number): readonly ProcessIdentity[] {
  const members = membersOf(tree);
  const listener = port === undefined ? undefined : listenerAmong(tree, port);
  const childrenOf = ({ pid }: KernelView) => members.filter(({ parent }) => parent === pid);
  const listens = (view: KernelView): boolean => view.pid === listener || childrenOf(view).some(listens);

  /** Yarn and pnpm run under the name `node`, and show by the shell between them and the server. */
  const isWrapper = (view: KernelView): boolean =>
    isNamed(shell, view) ||
    isNamed(launcher, view) ||
    childrenOf(view).some((child) => isNamed(shell, child) && (listens(child) || beginsScript(view, child)));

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

/** Every package manager sets this variable for a script of package.json. */
function beginsScript(parent: KernelView, child: KernelView): boolean {
  const [outer, inner] = [parent, child].map(({ pid }) => processTable.variableOf(pid, 'npm_lifecycle_event'));
  return inner !== undefined && inner !== outer;
}
