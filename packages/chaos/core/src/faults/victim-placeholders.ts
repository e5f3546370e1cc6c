import type { Cluster, ClusterNode } from '../cluster/cluster.ts';
import { fillPlaceholders, type PlaceholderScope, placeholdersIn } from '../settings/placeholders.ts';

type Lookup = (cluster: Cluster, node: ClusterNode) => string | number | null | undefined;

const url = (cluster: Cluster, node: ClusterNode): string | null => cluster.locate?.(node).url ?? null;

function address(cluster: Cluster, node: ClusterNode): { readonly host: string; readonly port: string } | undefined {
  const [, scheme, host, port] =
    /^(\w+):\/\/(?:[^/]*@)?(\[.*?]|[^:/]+)(?::(\d+))?/.exec(url(cluster, node) ?? '') ?? [];
  return host === undefined ? undefined : { host, port: port ?? (scheme === 'https' ? '443' : '80') };
}

const lookups: Readonly<Record<string, Lookup>> = {
  '{name}': (_, node) => node.name,
  '{number}': (_, node) => node.index + 1,
  '{pid}': (cluster, node) => cluster.processes?.identityOf(node).pid,
  '{url}': url,
  '{host}': (cluster, node) => address(cluster, node)?.host,
  '{port}': (cluster, node) => address(cluster, node)?.port,
  '{address}'(cluster, node) {
    const found = address(cluster, node);
    return found && `${found.host}:${found.port}`;
  },
  '{data}': (cluster, node) => cluster.locate?.(node).dataDirectory,
};

/** `${x}`, `%{x}` and `{{x}}` belong to shells, curl and Go templates. */
const scope: PlaceholderScope = { form: /^[a-z][a-z-]*$/, notAfter: ['$', '%', '{'] };

/** Why the text cannot be filled in for any node, or null. */
export function whyNotFillable(text: string): string | null {
  const unknown = placeholdersIn(text, scope).find(({ whole }) => !Object.hasOwn(lookups, whole))?.whole;
  return unknown === undefined ? null : `${unknown} is no placeholder; known are ${Object.keys(lookups).join(' ')}`;
}

/** @throws Error when a value is unknown: an empty `{data}` would aim a command at the root directory */
export const filledFor = (text: string, cluster: Cluster, node: ClusterNode): string =>
  fillPlaceholders(text, scope, ({ whole: placeholder }) => {
    if (lookups[placeholder] === undefined) return undefined;
    const value = lookups[placeholder](cluster, node) ?? '';
    if (value === '') throw new Error(`${placeholder} of ${node.name} is not known in this run`);
    return value;
  });
