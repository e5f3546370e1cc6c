import type { Folder, Log, Storage } from '@qflow/ports';

/** Logs that live as long as this value: for nodes whose disks no test looks at. */
export function memoryStorage(): Storage {
  const logs = new Map<string, Uint8Array[]>();
  return {
    openLog(name): Log {
      const existed = logs.has(name);
      const records = logs.get(name) ?? [];
      logs.set(name, records);
      let told = [...records];
      return {
        existed,
        records: () => told,
        append: (record) => {
          records.push(record.slice());
        },
        sync() {},
        replace: (replacement) => {
          records.splice(0, records.length, ...[...replacement].map((record) => record.slice()));
          told = [...records];
        },
        close() {},
      };
    },
    setAside(name) {
      const aside = `${name}.damaged-${logs.size}`;
      const records = logs.get(name);
      if (records !== undefined) {
        logs.delete(name);
        logs.set(aside, records);
      }
      return aside;
    },
    openFolder(): Folder {
      const files = new Map<string, Uint8Array>();
      return {
        names: () => [...files.keys()],
        read: (name) => files.get(name) ?? null,
        write: (name, content) => void files.set(name, content.slice()),
        sync() {},
        remove: (name) => void files.delete(name),
      };
    },
  };
}
