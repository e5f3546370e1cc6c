import { expect } from 'vitest';
import { type Folder, type Storage, StorageFailed } from '../storage.ts';
import { type Check, type Closable, compliance, isSame } from './check.ts';

export interface FolderSubject extends Closable {
  /** An empty disk, until the first crash. */
  readonly storage: Storage;
  /** Ends the process that uses the storage, as harshly as it gets here, and gives the disk to the next one. */
  crash(): Storage;
  /** From now on every write is refused with this code of the system's; null: no more. */
  refuseWrites(code: string | null): void;
}

/** Holds the folders of a storage against their port. */
export const folderCompliance = (name: string, make: () => FolderSubject | Promise<FolderSubject>): void =>
  compliance(name, folderChecks, make);

const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);
const textIn = (folder: Folder, name: string): string | null => {
  const content = folder.read(name);
  return content === null ? null : new TextDecoder().decode(content);
};

function store(folder: Folder, files: Readonly<Record<string, string>>): void {
  for (const [name, text] of Object.entries(files)) {
    folder.write(name, bytesOf(text));
  }
  folder.sync();
}

export const folderChecks: readonly Check<FolderSubject>[] = [
  {
    name: 'has no file before the first one is written',
    run({ storage }) {
      const folder = storage.openFolder('blocks');
      expect(folder.names()).toEqual([]);
      expect(folder.read('a')).toBe(null);
    },
  },
  {
    name: 'keeps synced files over a crash, byte for byte, also an empty one',
    run(subject) {
      const large = Uint8Array.from({ length: 200_000 }, (_, index) => (index * 31) >>> 3);
      const folder = subject.storage.openFolder('blocks');
      folder.write('large', large);
      store(folder, { empty: '', a: '1' });
      const later = subject.crash().openFolder('blocks');
      expect([...later.names()].sort()).toEqual(['a', 'empty', 'large']);
      expect(isSame(later.read('large') as Uint8Array, large)).toBe(true);
      expect(textIn(later, 'empty')).toBe('');
    },
  },
  {
    name: 'makes files durable while the program goes on, where it can',
    async run(subject) {
      const folder = subject.storage.openFolder('blocks');
      if (folder.syncMeanwhile === undefined) {
        return;
      }
      const synced = () => new Promise((resolve) => folder.syncMeanwhile?.(resolve));
      folder.write('a', bytesOf('1'));
      const first = synced();
      folder.write('b', bytesOf('2'));
      expect(await first).toBe(null);
      expect(await synced()).toBe(null);
      const later = subject.crash().openFolder('blocks');
      expect([textIn(later, 'a'), textIn(later, 'b')]).toEqual(['1', '2']);
    },
  },
  {
    name: 'gives at once what was written last under a name',
    run({ storage }) {
      const folder = storage.openFolder('blocks');
      store(folder, { a: 'a long text' });
      folder.write('a', bytesOf('short'));
      expect(textIn(folder, 'a')).toBe('short');
    },
  },
  {
    name: 'removes a file, and takes it as harmless when there is none',
    run(subject) {
      const folder = subject.storage.openFolder('blocks');
      store(folder, { a: '1', b: '2' });
      folder.remove('a');
      folder.remove('a');
      expect(folder.names()).toEqual(['b']);
      expect(folder.read('a')).toBe(null);
    },
  },
  {
    name: 'keeps folders apart, and files from logs',
    run({ storage }) {
      store(storage.openFolder('one'), { a: '1' });
      store(storage.openFolder('other'), { b: '2' });
      storage.openLog('a').sync();
      expect(storage.openFolder('one').names()).toEqual(['a']);
      expect(storage.openFolder('other').read('a')).toBe(null);
    },
  },
  {
    name: 'keeps a file that is written again as it is, though the disk refuses or no sync follows',
    run(subject) {
      const folder = subject.storage.openFolder('blocks');
      store(folder, { a: '1', b: '2' });
      subject.refuseWrites('ENOSPC');
      try {
        store(folder, { a: '1' });
      } catch (thrown) {
        expect(thrown).toBeInstanceOf(StorageFailed);
      }
      subject.refuseWrites(null);
      folder.write('b', bytesOf('2'));
      const later = subject.crash().openFolder('blocks');
      expect([textIn(later, 'a'), textIn(later, 'b')]).toEqual(['1', '2']);
    },
  },
  {
    name: 'says that the disk refuses, and goes on when it does no more',
    run(subject) {
      const folder = subject.storage.openFolder('blocks');
      store(folder, { a: '1' });
      subject.refuseWrites('ENOSPC');
      expect(() => store(folder, { b: '2' })).toThrow(StorageFailed);
      subject.refuseWrites(null);
      store(folder, { c: '3' });
      expect(textIn(subject.crash().openFolder('blocks'), 'a')).toBe('1');
      expect(textIn(folder, 'c')).toBe('3');
    },
  },
];
