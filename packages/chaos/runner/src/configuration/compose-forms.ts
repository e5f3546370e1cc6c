import type { Path } from './document.ts';
import { type Fields, isFields } from './fields.ts';

/** Says something about a place in the file. */
export interface Remarks {
  warn(path: Path, text: string): void;
  refuse(path: Path, text: string): never;
}

/** Changes each part of the file that describes a program: the target, its services, and the faults. */
export function mapPrograms(file: Fields, change: (program: Fields, path: Path) => Fields): Fields {
  const each = (parts: unknown, path: Path): unknown =>
    isFields(parts)
      ? Object.fromEntries(
          Object.entries(parts).map(([name, part]) => [name, isFields(part) ? change(part, [...path, name]) : part]),
        )
      : parts;
  const { target, faults } = file;
  const changed = faults === undefined ? file : { ...file, faults: each(faults, ['faults']) };
  // The keys of a preset are its plugin's own.
  if (!isFields(target) || 'preset' in target) return changed;
  const services = 'services' in target && { services: each(target.services, ['target', 'services']) };
  const sources = Object.fromEntries(
    ['traffic', 'tests'].flatMap((key) => (isFields(target[key]) ? [[key, change(target[key], ['target', key])]] : [])),
  );
  return { ...changed, target: change({ ...target, ...services, ...sources }, ['target']) };
}

/** Leaves out `x-` keys, which hold anchors, and makes a map of an `env` that is a list. */
export function withoutComposeForms(file: Fields, { refuse }: Remarks): Fields {
  return mapPrograms(withoutExtensions(file), (program, path) => {
    const { env } = program;
    if (!Array.isArray(env) && !isFields(env)) return withoutExtensions(program);
    const entries = Array.isArray(env)
      ? env.map((entry, at) => {
          const [, name, value] = /^([^\s=]+)(?:=(.*))?$/s.exec(typeof entry === 'string' ? entry : '') ?? [];
          return [name ?? refuse([...path, 'env', at], 'must be NAME=value, in quotes if it has ": " in it'), value];
        })
      : Object.entries(env);
    // As in Compose, a name alone takes the value of the tool's own variable.
    const filled = entries.map(([name, value]) => [name, value ?? `\${${name}}`]);
    return { ...withoutExtensions(program), env: Object.fromEntries(filled) };
  });
}

const withoutExtensions = (fields: Fields): Fields =>
  Object.fromEntries(Object.entries(fields).filter(([key]) => !key.startsWith('x-')));
