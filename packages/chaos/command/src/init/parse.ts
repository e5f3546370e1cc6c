import { runInNewContext } from 'node:vm';
import { decodeUtf8 } from '@qflow/host';
import { parse } from 'yaml';

export type Fields = Readonly<Record<string, unknown>>;

/** The files that `init` reads are often not quite valid. A part of the wrong type counts as empty. */
export const fieldsOf = (value: unknown): Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as Fields) : {};
export const listOf = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);
export const stringOf = (value: unknown): string => (typeof value === 'string' ? value : '');

/** @throws Misuse for bytes that are no UTF-8 */
export const textOf = (bytes: Buffer, file: string): string => decodeUtf8(bytes, file).replace(/\r\n?/g, '\n');

/** Interrupts synchronous work, which a small pattern or a few nested anchors can make endless. @throws Error */
export const within = <Value>(timeoutMs: number, work: () => Value): Value =>
  runInNewContext('work()', { work }, { timeout: timeoutMs });

/** JSON or YAML. @throws SyntaxError of one line */
export function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    try {
      return within(60_000, () =>
        parse(text, { merge: true, logLevel: 'error', uniqueKeys: false, maxAliasCount: 100_000 }),
      );
    } catch (thrown) {
      throw new SyntaxError((thrown as Error).message.replace(/:?\n.*/s, ''));
    }
  }
}
