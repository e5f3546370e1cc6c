import { join } from 'node:path';
import type { OutputEnd } from '@qflow/core';
import { followOutput, LogFile, type MaskLog } from '@qflow/host';

/** The standard output and error of a node or a job, in all its incarnations. */
export interface Output {
  readonly out: LogFile;
  readonly err: LogFile;
}

/** The logs of one deployment, by the name of their node or job. */
export class Logs {
  readonly #folder: string;
  readonly #mask: MaskLog | undefined;
  readonly #outputs = new Map<string, Output>();

  constructor(folder: string, mask?: MaskLog) {
    this.#folder = folder;
    this.#mask = mask;
  }

  /** Undefined until it is opened. */
  find(name: string): Output | undefined {
    return this.#outputs.get(name);
  }

  open(name: string): Output {
    const fileOf = (stream: string) => new LogFile(join(this.#folder, `${name}.${stream}`), this.#mask);
    if (!this.#outputs.has(name)) this.#outputs.set(name, { out: fileOf('out'), err: fileOf('err') });
    return this.#outputs.get(name)!;
  }

  /** As `followOutput`. */
  follow(name: string): () => readonly OutputEnd[] {
    const { out, err } = this.open(name);
    const flush = (): void => {
      for (const file of [err, out]) file.flush(true);
    };
    flush();
    const quote = followOutput([err.path, out.path]);
    return () => {
      flush();
      return quote();
    };
  }

  flush(): void {
    for (const file of this.#files) file.flush();
  }

  close(): void {
    for (const file of this.#files) file.close();
  }

  get #files(): readonly LogFile[] {
    return [...this.#outputs.values()].flatMap(({ out, err }) => [out, err]);
  }
}
