import type { Ports } from '@qflow/ports';
import { install, installedBlock } from '../sync/install.ts';
import type { Manifest } from '../sync/manifest.ts';
import type { SnapshotStore } from '../sync/snapshot-store.ts';
import type { HeldBlock } from './chain.ts';
import { recoverSnapshot } from './recover.ts';
import type { Core } from './state.ts';

/** A state that was not made here, and the block that made it. */
export interface First<State> extends Pick<Manifest, 'headers' | 'certificate' | 'schedule'> {
  readonly state: State;
}

interface Parts<State> {
  readonly ports: Pick<Ports, 'trace'>;
  readonly first?: First<State> | null;
  onInstalled(head: HeldBlock<State>): void;
}

/** Begins with the newest snapshot on disk. What was being written when the last life ended counts as nothing. */
export function takeUp<State>(core: Core<State>, store: SnapshotStore, parts: Parts<State>): void {
  for (const stored of [store.partial, store.whole]) {
    if (stored !== null && recoverSnapshot(core, stored)) {
      parts.onInstalled(core.head);
      parts.ports.trace.emit('finalized', installedBlock(core));
      return;
    }
  }
  if (parts.first) {
    const [header] = parts.first.headers;
    const stateRoot = header?.stateRoot ?? core.head.sealed.header.stateRoot;
    install(core, { ...parts.first, stateRoot, manifest: { ...parts.first, outline: [] }, proved: true });
    // It is not on disk yet.
    core.base = null;
    core.effects = [];
    parts.onInstalled(core.head);
    parts.ports.trace.emit('finalized', installedBlock(core));
  }
}
