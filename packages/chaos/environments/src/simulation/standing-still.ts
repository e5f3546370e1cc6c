import { type Folder, type Log, type Ports, type Storage, StorageFailed } from '@qflow/ports';

/** A node that can be stopped in the middle of a turn, as SIGSTOP does, where its code cannot be. */
export interface Stoppable {
  readonly ports: Ports;
  /** From here on nothing that the node does has any effect. */
  stop(): void;
  /**
   * Lets what it did since take effect, in order. False: the disk refuses some of it by now. The node would have heard so, and waited;
   * so that and all after it is held until somebody asks again.
   */
  goOn(): boolean;
  /** Lets the first so many of those actions take effect: it is about to die in the middle of them. */
  doSome(count: number): void;
  /** Does it now, or when the node goes on. */
  act(action: () => void): void;
}

/**
 * The turn in which a node stops runs on to its end, but what it sends, writes and says is held until the node goes on.
 * When it is crashed instead, all of that never happened. New events do not reach it: the world pauses it as well.
 */
export function stoppable(ports: Ports): Stoppable {
  let held: (() => void)[] | null = null;

  function act(action: () => void): void {
    if (held === null) {
      action();
    } else {
      held.push(action);
    }
  }

  const { network, storage, trace } = ports;
  return {
    ports: {
      ...ports,
      network: { ...network, send: (to, message, traffic) => act(() => network.send(to, message, traffic)) },
      storage: heldStorage(storage, act),
      trace: { emit: (event, value) => act(() => trace.emit(event, value)) },
    },
    stop() {
      held ??= [];
    },
    goOn() {
      const actions = held ?? [];
      held = null;
      for (const [place, action] of actions.entries()) {
        try {
          action();
        } catch (thrown) {
          if (!(thrown instanceof StorageFailed)) throw thrown;
          held = actions.slice(place);
          return false;
        }
        // It may be stopped again at once: by what it says.
        if (held !== null) {
          (held as (() => void)[]).push(...actions.slice(place + 1));
          return true;
        }
      }
      return true;
    },
    doSome(count) {
      try {
        for (const action of held?.splice(0, count) ?? []) {
          action();
        }
      } catch (thrown) {
        // It dies where its disk refuses: nothing after that may take effect.
        if (!(thrown instanceof StorageFailed)) throw thrown;
      }
    },
    act,
  };
}

function heldStorage(storage: Storage, act: (action: () => void) => void): Storage {
  return {
    openLog(name): Log {
      const log = storage.openLog(name);
      return {
        existed: log.existed,
        records: () => log.records(),
        append: (record) => act(() => log.append(record)),
        sync: () => act(() => log.sync()),
        replace: (records) => act(() => log.replace(records)),
        close: () => act(() => log.close()),
      };
    },
    setAside: (name) => storage.setAside(name),
    openFolder(name): Folder {
      const folder = storage.openFolder(name);
      return {
        names: () => folder.names(),
        read: (file) => folder.read(file),
        write: (file, content) => act(() => folder.write(file, content)),
        sync: () => act(() => folder.sync()),
        remove: (file) => act(() => folder.remove(file)),
      };
    },
  };
}
