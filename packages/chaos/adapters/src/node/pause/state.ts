import { AsyncLocalStorage } from 'node:async_hooks';

/** A request that the application serves, of a test or of a case. */
export interface Served {
  isOver: boolean;
  readonly isOfCase?: true;
}

export const serving = new AsyncLocalStorage<Served>();

/** Set within the calls that Testcontainers makes for the tests, which the guard lets pass. */
export const managingContainers = new AsyncLocalStorage<true>();

export const state = {
  isPaused: false,
  /** Time of this process around its pauses, which the tool's clock lacks. */
  overheadMs: 0,
  /** The refusals after cases that the tool has heard of since a test last began or ended. */
  toldRefusals: new Set<string>(),
  /** The same for the files that the present test and its cases change. */
  toldFiles: new Set<string>(),
};

export const mayBeOfCase = (): boolean => state.isPaused || serving.getStore()?.isOfCase === true;

export const isManagingContainers = (): boolean => managingContainers.getStore() === true && !mayBeOfCase();

/** Callbacks of a test can inherit the context of a request that is over. */
export function isInApplication(): boolean {
  const served = serving.getStore();
  return served !== undefined && (state.isPaused || !served.isOver);
}

const undos: (() => void)[] = [];

/** Runs once, at the next reset or at the end of the pause. */
export function atReset(undo: () => void): void {
  undos.push(undo);
}

export function undoCase(): void {
  for (const undo of undos.splice(0).reverse()) undo();
}
