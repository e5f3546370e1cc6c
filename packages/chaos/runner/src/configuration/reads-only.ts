import { omit } from 'es-toolkit/object';
import type { Path } from './document.ts';
import type { Fields } from './fields.ts';

/** Keys that only have a meaning where the run writes. */
const ofWrites = { target: ['write', 'cas', 'mismatch'], promises: ['becomes', 'once'] };
/** Commands that the run would start, and cannot look into. */
const commands = ['before', 'invariant'];

const isFields = (value: unknown): value is Fields => typeof value === 'object' && value !== null;

/** A target's description without its write requests, and without the promises about them. */
export function withoutWrites(description: Fields): Fields {
  const target: Fields = omit(description, ofWrites.target);
  if (!isFields(target.promises)) return target;
  const promises: Fields = omit(target.promises, ofWrites.promises);
  if (!isFields(promises.without)) return { ...target, promises };
  const read = Object.entries(promises.without).filter(([, requests]) => [requests].flat().includes('read'));
  return {
    ...target,
    promises: { ...promises, without: Object.fromEntries(read.map(([service]) => [service, ['read']])) },
  };
}

/** The parts of a description that may write, or that depend on a write. */
export function possibleWrites(
  value: unknown,
  path: Path = [],
): readonly { readonly path: Path; readonly reason: string }[] {
  const key = String(path.at(-1));
  if (key === 'env' || key === 'headers') return [];
  if (commands.includes(key)) return [{ path, reason: 'a command may write' }];
  if (isFields(value)) return Object.entries(value).flatMap(([name, part]) => possibleWrites(part, [...path, name]));
  const [, method] = /^\s*(POST|PUT|PATCH|DELETE)\s/.exec(String(value)) ?? [];
  if (method !== undefined) return [{ path, reason: `a ${method} request may write` }];
  return String(value).includes('{write.') ? [{ path, reason: 'this request needs a write first' }] : [];
}
