import type { DirectedLink, LinkCounter } from '@qflow/core';
import type { Direction } from './direction.ts';
import type { Link } from './link.ts';
import { ActiveRule, type RuleRequest } from './rule.ts';
import type { RuleOnLink } from './rule-on-link.ts';

/** As much of a link as rules need. */
export type RuledLink = Pick<Link, 'ends' | 'forward' | 'backward' | 'reconsider'>;

/** The rules of some links. */
export interface ActiveRules {
  /** Puts a rule in place on all of its links at once, or changes the one with its id. @throws RangeError for a link that is none */
  apply(request: RuleRequest, on: readonly DirectedLink[]): void;
  remove(id: string): void;
  ids(): readonly string[];
  counters(id: string): readonly LinkCounter[];
}

interface Placed {
  readonly active: ActiveRule;
  readonly links: ReadonlySet<RuledLink>;
  readonly places: readonly (DirectedLink & { readonly direction: Direction; readonly onLink: RuleOnLink })[];
}

export function activeRules(links: () => readonly RuledLink[]): ActiveRules {
  const placed = new Map<string, Placed>();

  /** Two services that call each other have two proxies. */
  function find({ from, to }: DirectedLink) {
    const found = links().flatMap((link) => {
      const { dialler, listener } = link.ends;
      if (dialler === from && listener === to) return [{ from, to, link, direction: link.forward }];
      return listener === from && dialler === to ? [{ from, to, link, direction: link.backward }] : [];
    });
    if (found.length === 0) throw new RangeError(`There is no link from ${from} to ${to}`);
    return found;
  }

  const take = (id: string): Placed | undefined => {
    const found = placed.get(id);
    placed.delete(id);
    for (const { direction } of found?.places ?? []) {
      direction.remove(found!.active);
    }
    found?.active.end();
    return found;
  };
  const reconsider = (changed: Iterable<RuledLink>): void => {
    for (const link of new Set(changed)) {
      link.reconsider();
    }
  };

  return {
    apply(request, on) {
      const found = on.flatMap(find);
      const before = take(request.id);
      const active = new ActiveRule(request);
      const places = found.map(({ from, to, direction }) => ({ from, to, direction, onLink: direction.add(active) }));
      const touched = new Set(found.map(({ link }) => link));
      placed.set(request.id, { active, links: touched, places });
      active.start(() => reconsider(touched));
      reconsider([...(before?.links ?? []), ...touched]);
    },
    remove(id) {
      reconsider(take(id)?.links ?? []);
    },
    ids: () => [...placed.keys()],
    counters: (id) =>
      (placed.get(id)?.places ?? []).map(({ from, to, direction, onLink }) => ({
        from,
        to,
        ...onLink.counter,
        heldBytes: direction.heldBytes,
      })),
  };
}
