import { type Dialect, tokensOf } from '../sql/tokens.ts';
import { unique, utf8 } from '../wire/shape.ts';
import type { Command } from './commands.ts';
import { type Capabilities, Fields, parametersIn } from './packets.ts';

const MAX_NAME = 192;

/**
 * The names that a command gives to GET_LOCK, as values or their CONCAT. Another expression gives a wrong name, which the reader
 * finds unused.
 */
export function lockNamesOf(
  { prepared, values = '' }: Command,
  body: string,
  { hasAttributes }: Capabilities,
  dialect: Dialect,
): string[] {
  let bound: string[] = [];
  if (prepared?.parameters) {
    const fields = new Fields(body, 10);
    const count = hasAttributes ? fields.count() : prepared.parameters;
    ({ types: prepared.types, values: bound } = parametersIn(fields, count, hasAttributes, prepared.types));
  }
  const names: string[] = [];
  /** Of brackets, within a first argument. */
  let depth: number | undefined;
  for (const { type, text } of tokensOf(prepared?.sql ?? values, dialect).flat()) {
    const value = text === '?' ? (bound.shift() ?? '') : unquoted(text);
    if (/^get_lock$/i.test(text)) {
      names.push('');
      depth = 0;
    } else if (depth === undefined || (text === ',' && depth === 1)) depth = undefined;
    else if (type === 'value') names[names.length - 1] += value;
    else depth += Number(text === '(') - Number(text === ')');
  }
  return unique(names.filter((name) => name !== '' && name.length <= MAX_NAME).map(utf8));
}

const unquoted = (literal: string): string => literal.replace(/^\w* ?['"]|['"]$/g, '').replace(/\\(.)|'(')/gs, '$1$2');
