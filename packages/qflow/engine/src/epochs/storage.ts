import type { Storage } from '@qflow/ports';

export const logNameIn = (first: number, epoch: number, name: string): string =>
  epoch === first ? name : `epoch-${epoch}-${name}`;

/** The disk as one epoch's consensus sees it: each has logs of its own, so that no vote of one is taken for another's. */
export const storageOf = (storage: Storage, first: number, epoch: number): Storage =>
  epoch === first
    ? storage
    : {
        openLog: (name) => storage.openLog(logNameIn(first, epoch, name)),
        setAside: (name) => storage.setAside(logNameIn(first, epoch, name)),
        openFolder: (name) => storage.openFolder(name),
      };
