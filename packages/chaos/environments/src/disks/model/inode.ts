import { constants } from 'node:fs';
import { Content } from './content.ts';

export interface Permissions {
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
}

interface State {
  permissions: Permissions;
  readonly content: Content;
  /** Names are bytes, held as latin1. */
  readonly entries: Map<string, Inode>;
}

/** The part of a write that falls into one page. */
export interface PendingWrite {
  readonly step: number;
  readonly offset: number;
  readonly bytes: Buffer;
}

/** A file, directory or link in two states: the program sees `cached`, and `durable` outlives the power. */
export class Inode {
  readonly id: number;
  readonly cached: State;
  readonly durable: State;
  pending: PendingWrite[] = [];
  /** Bytes that a failed sync has dropped, by page. */
  readonly dropped = new Map<number, number>();
  /** Writes below this offset need no new space. */
  reservedBytes = 0;
  links = 0;
  modifiedMs = 0;
  /** Its latest name. */
  place: { readonly parent: Inode; readonly name: string } | undefined;

  /** The steps of its latest rename, and of its latest truncation that no sync has followed. */
  renamedAt = 0;
  emptiedAt = 0;
  /** The step of the latest committed rename by which it replaced another file. */
  replacedAt = 0;
  flushesOnClose = false;

  constructor(id: number, permissions: Permissions) {
    this.id = id;
    this.cached = { permissions, content: new Content(), entries: new Map() };
    this.durable = { permissions, content: new Content(), entries: new Map() };
  }

  /** `S_IFREG`, `S_IFDIR` and so on. */
  get type(): number {
    return this.cached.permissions.mode & constants.S_IFMT;
  }

  /** Relative to the data directory. */
  get path(): string {
    return this.place?.parent.pathOf(this.place.name) ?? '.';
  }

  pathOf(name: string): string {
    const text = Buffer.from(name, 'latin1').toString();
    return this.place === undefined ? text : `${this.path}/${text}`;
  }
}
