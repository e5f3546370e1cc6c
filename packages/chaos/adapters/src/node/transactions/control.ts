import type { Internal } from '../hooks/wrap.ts';

/** A statement that begins or ends a transaction, or a part of one. */
export interface Control {
  readonly kind: 'begin' | 'commit' | 'rollback' | 'savepoint' | 'release' | 'rollback-to';
  /** Of the savepoint, as the text has it. */
  readonly name: string;
  /** The text after it. */
  readonly rest: string;
}

const COMMENTS = /^(?:\s+|--.*|\/\*[\s\S]*?\*\/)*/;
const NAME = String.raw`("[^"]+"|[\w$]+)`;

const patterns: readonly (readonly [Control['kind'], RegExp])[] = [
  ['begin', /^(?:begin|start\s+transaction)\b/i],
  ['commit', /^(?:commit|end)\b/i],
  ['rollback-to', new RegExp(String.raw`^rollback\s+(?:(?:work|transaction)\s+)?to\s+(?:savepoint\s+)?${NAME}`, 'i')],
  ['rollback', /^(?:rollback|abort)\b/i],
  ['savepoint', new RegExp(String.raw`^savepoint\s+${NAME}`, 'i')],
  ['release', new RegExp(String.raw`^release\s+(?:savepoint\s+)?${NAME}`, 'i')],
];

/** The SQL in the arguments of `client.query`, without its leading comments. */
export function sqlOf([first]: readonly Internal[]): string {
  const text = first?.text ?? first?.cursor?.text ?? first;
  return typeof text === 'string' ? text.replace(COMMENTS, '') : '';
}

export function controlIn(sql: string): Control | undefined {
  for (const [kind, pattern] of patterns) {
    const match = pattern.exec(sql);
    if (match !== null) return { kind, name: match[1] ?? '', rest: sql.slice(match[0].length) };
  }
  return undefined;
}
