import { unescape as decoded } from 'node:querystring';
import type { Frame } from '@qflow/core';

/** The code that a statement names in its comment: sqlcommenter's `key='value'`, or the `key:value` of Rails. */
export function frameOfComment(comment = ''): Frame | undefined {
  const pairs = [...comment.matchAll(/(\w+)(?:='((?:\\.|[^'\\])*)'|:([^,]*))/g)];
  const tags = new Map(pairs.map(([, key, quoted, plain]) => [key, decoded(quoted ?? plain!).trim()]));
  const source = tags.get('file') ?? tags.get('source_location') ?? tags.get('line') ?? '';
  const [, file, line, method] = /^([^:]+\.\w+)(?::(\d+))?(?::in [`'](?:.* in )?([^'\\]+))?/.exec(source) ?? [];
  const handler = ['controller', 'action'].flatMap((key) => tags.get(key) || []).join('#');
  const name = method ?? tags.get('func_name') ?? (handler || undefined);
  return (name ?? file) === undefined ? undefined : { function: name, file, line: Number(line) || undefined };
}
