import * as z from 'zod';
import { fitsMasked, type NameMatcher } from './written-names.ts';

/** One piece of damage at one endpoint. Baseline files hold these words, so none may change, and none is a value of a row. */
export const damageSchema = z.strictObject({
  /** Or a written operation. Absent where all share it, as with a failed start. */
  endpoint: z.string().optional(),
  /** After an `acknowledged fault` the client has got a success. */
  trigger: z.enum(['race', 'fault', 'acknowledged fault', 'retry']),
  /** Such as `duplicate row`, `wrong column`, `extra success` or `crash`. */
  kind: z.string(),
  service: z.string().optional(),
  /** Or the shape of a key, or of a call to another service. */
  table: z.string().optional(),
  columns: z.array(z.string()).optional(),
  /** The masked name of the state in which a job has stayed. */
  state: z.string().optional(),
  /** It comes beside the damage that decides, as a row of a log does. So it makes no finding new. */
  incidental: z.literal(true).optional(),
  /** It has been shown to do little harm, as by a retry. So it excuses no failure. */
  warning: z.literal(true).optional(),
});

export type Damage = z.infer<typeof damageSchema>;

/** The requests of a case of recorded traffic. A path is named by its id. */
export const pairingSchema = z.strictObject({
  endpoint: z.string(),
  path: z.string(),
  partner: z.string().optional(),
  /** Absent for a read, a timer and a refused request. */
  partnerPath: z.string().optional(),
});

export type Pairing = z.infer<typeof pairingSchema>;

const placeOf = ({ endpoint, trigger, kind, service, table, state }: Damage): string =>
  JSON.stringify([endpoint, trigger, service, table, kind, state]);

/** The damage that decides, and that `known` does not have. A table's columns count one by one. */
export function lackingDamage(
  found: readonly Damage[],
  known: readonly Damage[],
  isSame: NameMatcher = (one, other) => one === other,
): Damage[] {
  return found.flatMap((one) => {
    if (one.incidental) return [];
    const alike = known.filter(
      (other) =>
        other.trigger === one.trigger &&
        other.kind === one.kind &&
        (one.warning || !other.warning) &&
        (['service', 'table', 'state'] as const).every((key) => fitsMasked(other[key] ?? '', one[key] ?? '')) &&
        isSame(other.endpoint ?? '', one.endpoint ?? ''),
    );
    if (alike.length === 0) return one;
    const columns = one.columns?.filter(
      (name) => !alike.some((other) => other.columns?.some((own) => fitsMasked(own, name))),
    );
    return columns?.length ? { ...one, columns } : [];
  });
}

/** Each piece once, in an order that no run changes. */
export function joinedDamage(all: readonly Damage[]): Damage[] {
  const deciding = all.filter(({ incidental }) => !incidental);
  const beside = lackingDamage(
    all.flatMap(({ incidental, ...one }) => (incidental ? one : [])),
    deciding,
  );
  const joined = new Map<string, Damage>();
  for (const one of [...deciding, ...beside.map((own): Damage => ({ ...own, incidental: true }))]) {
    const key = `${Number(one.incidental === true)} ${placeOf(one)} ${one.warning}`;
    const columns = [...new Set([...(joined.get(key)?.columns ?? []), ...(one.columns ?? [])])].sort();
    joined.set(key, damageSchema.parse({ ...one, ...(columns.length > 0 && { columns }) }));
  }
  return [...joined.keys()].sort().map((key) => joined.get(key)!);
}

/** Such as `wrong column in carts (total) after a race at POST /items`. */
export function describeDamage({ endpoint, trigger, kind, service, table = service, columns, state }: Damage): string {
  const details = columns && `(${columns.join(', ')}${state === undefined ? '' : `: ${state}`})`;
  const after = `after ${trigger === 'acknowledged fault' ? 'an' : 'a'} ${trigger}`;
  return [kind, table && `in ${table}`, details, after, endpoint && `at ${endpoint}`].filter(Boolean).join(' ');
}

/** Each once, with the damage of all its cases. */
export function joinedPairings(all: readonly (Pairing & { readonly damage?: readonly Damage[] })[]) {
  const joined = new Map<string, Pairing & { readonly damage: readonly Damage[] }>();
  for (const { damage = [], ...one } of all) {
    const key = JSON.stringify([one.endpoint, one.path, one.partner, one.partnerPath]);
    joined.set(key, { ...one, damage: joinedDamage([...(joined.get(key)?.damage ?? []), ...damage]) });
  }
  return [...joined.keys()].sort().map((key) => joined.get(key)!);
}
