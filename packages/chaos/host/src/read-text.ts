import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { Misuse } from '@qflow/core';

/** Drops a byte order mark. @throws Misuse for bytes that are no UTF-8 */
export function decodeUtf8(bytes: Uint8Array, file: string): string {
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(bytes);
  } catch {
    throw new Misuse(file, `${file} is not UTF-8 text; save it as UTF-8`);
  }
}

/** The text of a user's file. @throws Misuse for bytes that are no UTF-8, and the errors of the file system */
export const readText = (file: string, directory: string): string =>
  decodeUtf8(readFileSync(resolve(directory, file)), file);
