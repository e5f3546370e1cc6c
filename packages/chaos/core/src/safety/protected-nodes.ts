import type { Target } from '../cluster/target.ts';

/** The protected nodes, with the nodes of a service in place of its name. */
export const protectedNodesOf = (names: readonly string[], { services }: Pick<Target, 'services'>): string[] => [
  ...new Set(names.flatMap((name) => services?.find((service) => service.name === name)?.nodes ?? name)),
];

/** A misspelt name would protect nothing, so it keeps every experiment from running. */
export function unknownProtected(names: readonly string[], { services }: Pick<Target, 'services'>): string | null {
  const known = services && [...new Set(services.flatMap(({ name, nodes }) => [name, ...nodes]))];
  const unknown = names.find((name) => !(known?.includes(name) ?? /^n[1-9]\d*$/.test(name)));
  if (unknown === undefined) return null;
  return `There is no "${unknown}" for the rules to protect; "protectedNodes" takes ${known?.join(', ') ?? 'n1, n2 and so on'}.`;
}
