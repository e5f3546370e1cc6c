import { EXPIRING } from '@qflow/protocols/readers';
import type { Fact } from './facts.ts';

/** The name by which `ignore` and `compare` know the table of a fact. */
export const tableOf = ({ subject }: Pick<Fact, 'subject'>): string => subject.replace(EXPIRING, '');

/** The column of a field, as a baseline file may hold it. The keys within a document or a hash may be data. */
export const columnName = (path: string): string =>
  path.split(/[.[]/)[0]!.replace(/^\d+$|^.*(\d{3}|\d\D+\d|[@‹<#]).*$/s, '*');

/** The name that the schema gives to a field, whose path may have lost its digits. */
export const spellingOf = ({ spellings }: Fact, path: string): string => spellings?.get(path) ?? path;

/** The shape of a key or of a call, with its variable parts written as in the name of an endpoint. */
export const withPlaceholders = (shape: string): string => shape.replaceAll('#', '{id}');

/** Whether a list of `ignore`, `compare` or `messages` has the fact, or this field of it. A response does not tell the table of a field. */
export function isListed(list: readonly string[], fact: Fact, path = ''): boolean {
  const wholes = [path, spellingOf(fact, path)].map((own) => `.${tableOf(fact)}.${own.replaceAll('[]', '')}.`);
  const isPart = (name = ''): boolean => wholes.some((whole) => whole.includes(`.${name}.`));
  return list.some((one) => one === fact.store?.service || isPart(fact.store ? one : one.split('.').at(-1)));
}
