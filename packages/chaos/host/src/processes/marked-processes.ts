import type { ProcessIdentity } from '@qflow/core';
import { tried } from '../child/unless.ts';
import { identityIn, identityOf, stateOf } from './identity.ts';
import { frameworkVariable, markVariable } from './marks.ts';
import { processTable } from './process-tables/of-this-machine.ts';
import { isLiving, oldestFirst } from './process-tree.ts';
import { kernelTagOf, tagPrefixOf } from './tags.ts';

/**
 * The living processes that carry this mark, in their environment or as a tag. Finds those too that no journal names: started just
 * before the framework died, or started by a node.
 */
export const processesMarked = (mark: string): readonly ProcessIdentity[] => processesOwnedBy(mark, markVariable);

/** The living processes that have a tag of `owner`, or name it in `variable`, oldest first. */
export function processesOwnedBy(owner: string, variable: string): readonly ProcessIdentity[] {
  const named = new Set(processesWith(variable, owner).map(({ pid }) => pid));
  const prefix = tagPrefixOf(variable, owner);
  return processTable
    .all()
    .filter((view) => isLiving(view) && (named.has(view.pid) || kernelTagOf(view.pid)?.startsWith(prefix)))
    .sort(oldestFirst)
    .flatMap(({ pid }) => identityOf(pid) ?? []);
}

/** The living processes of this user that carry this value in this variable of their environment. */
export const processesWith = (variable: string, value: string): readonly ProcessIdentity[] =>
  livingWith(variable).flatMap((found) => (found.value === value ? [found.process] : []));

/** A living process of some deployment. */
export interface MarkedProcess {
  readonly mark: string;
  readonly process: ProcessIdentity;
  readonly framework: ProcessIdentity | null;
  /** Whether the framework that started it lives, as far as it can be told. */
  readonly isLookedAfter: boolean;
}

/** The living processes of every deployment of this user. */
export const markedProcesses = (): readonly MarkedProcess[] =>
  livingWith(markVariable).map(({ value, process }) => {
    const framework = identityIn(variableOf(process.pid, frameworkVariable) ?? '');
    return { mark: value, process, framework, isLookedAfter: framework !== null && stateOf(framework) !== 'gone' };
  });

function livingWith(variable: string): readonly { readonly value: string; readonly process: ProcessIdentity }[] {
  return processTable.allWith(variable).flatMap(({ pid, value }) => {
    const process = identityOf(pid);
    return process === null || stateOf(process) === 'gone' ? [] : [{ value: decoded(value), process }];
  });
}

/** A variable that a process was started with; undefined when it has none, or is another user's. */
export function variableOf(pid: number, variable: string): string | undefined {
  const value = processTable.variableOf(pid, variable);
  return value === undefined ? undefined : decoded(value);
}

/** Whoever else sets such a variable may write what is no code. */
const decoded = (value: string): string => tried(() => decodeURIComponent(value)) ?? value;
