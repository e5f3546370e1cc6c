import type { DirectedLink } from '@qflow/core';

/** Columns are centred, so a row may be a half. */
export interface Slot {
  readonly column: number;
  readonly row: number;
}

export interface Layout {
  readonly columns: number;
  readonly rows: number;
  slotOf(service: string): Slot;
  /** From the caller to the callee, with a free slot in each column between them. */
  routeOf(call: DirectedLink): readonly Slot[];
}

/** Places callers left of their callees, in layers (Sugiyama, Tagawa and Toda, 1981, without the reordering). */
export function layoutOf(services: readonly string[], calls: readonly DirectedLink[]): Layout {
  const depths = depthsOf(services, calls);
  const depthOf = (service: string): number => depths.get(service) ?? 0;
  const crossedBy = ({ from, to }: DirectedLink): readonly number[] => {
    const distance = depthOf(to) - depthOf(from);
    return Array.from(
      { length: Math.abs(distance) - 1 },
      (_, step) => depthOf(from) + (step + 1) * Math.sign(distance),
    );
  };
  // Calls of one callee would hide each other's verdict if they shared a slot.
  const columns = Array.from({ length: Math.max(...depths.values()) + 1 }, (_, column) => [
    ...services.filter((service) => depthOf(service) === column),
    ...calls.filter((call) => crossedBy(call).includes(column)),
  ]);
  const rows = Math.max(...columns.map(({ length }) => length));
  const slot = (occupant: string | DirectedLink, column: number): Slot => {
    const occupants = columns[column] ?? [];
    return { column, row: occupants.indexOf(occupant) + (rows - occupants.length) / 2 };
  };
  const slotOf = (service: string): Slot => slot(service, depthOf(service));
  return {
    columns: columns.length,
    rows,
    slotOf,
    routeOf: (call) => [slotOf(call.from), ...crossedBy(call).map((column) => slot(call, column)), slotOf(call.to)],
  };
}

/** The longest chain of callers above each service. A call that closes a cycle is not counted. */
function depthsOf(services: readonly string[], calls: readonly DirectedLink[]): ReadonlyMap<string, number> {
  const visited = new Set<string>();
  const order: string[] = [];
  const visit = (service: string): void => {
    if (visited.has(service)) return;
    visited.add(service);
    for (const { to } of calls.filter(({ from }) => from === service)) visit(to);
    order.unshift(service);
  };
  services.forEach(visit);

  const depths = new Map<string, number>();
  for (const service of order) {
    const callers = calls.filter(({ to }) => to === service).flatMap(({ from }) => depths.get(from) ?? []);
    depths.set(service, Math.max(-1, ...callers) + 1);
  }
  return depths;
}
