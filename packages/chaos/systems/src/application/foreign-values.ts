import type { Json } from '@qflow/checkers';
import { allHolesOf, sourceOf } from '../http/request-template.ts';
import type { ItemOperation } from './operations.ts';

const VALUE = /qc[0-9a-f]{12}(?=v[1-9])/g;

/** The item of each value in a response, by its path. All entries of a list share one path, and a text has the empty one. */
function itemsIn(part: Json, path = ''): readonly { readonly path: string; readonly key: string }[] {
  if (typeof part === 'string') return (part.toLowerCase().match(VALUE) ?? []).map((key) => ({ path, key }));
  if (Array.isArray(part)) return part.flatMap((entry) => itemsIn(entry, `${path}[]`));
  return Object.entries(part ?? {}).flatMap(([name, field]) => itemsIn(field, `${path}.${name}`));
}

/**
 * The facts of one read for the check `own-values`. `foreign`: the other item whose value stands at `foreignAt`, where reads
 * have their own. `listsAt`: the paths at which the item stands among others.
 */
export function foreignValuesIn(
  { read, chain, conventions: { valuePaths } }: ItemOperation,
  document: Json,
  ownKey: string,
): Readonly<Record<string, Json>> {
  const namesItem = read && allHolesOf(read).some((hole) => sourceOf(hole) === '' || chain.includes(sourceOf(hole)));
  const found = namesItem ? itemsIn(document) : [];
  const own = new Set(found.flatMap(({ key, path }) => (key === ownKey ? path : [])));
  const othersAt = (at: string) => [
    ...new Set(found.flatMap(({ key, path }) => (path === at && key !== ownKey ? key : []))),
  ];
  if (valuePaths.size === 0) for (const path of own) valuePaths.add(path);
  const listsAt = [...own].filter((path) => othersAt(path).length > 0);
  if (own.size > 0) return listsAt.length > 0 ? { listsAt } : {};
  const foreignAt = [...valuePaths].find((path) => othersAt(path).length === 1);
  return foreignAt === undefined ? {} : { foreign: othersAt(foreignAt)[0]!, foreignAt };
}
