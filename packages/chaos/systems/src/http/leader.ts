import type { NodePlace } from '../system/place.ts';
import { type Field, fieldsOf, isComposite, parseBody, reportsError } from './envelope.ts';

/** What a node may be called in an answer. */
export interface Called {
  readonly name: string;
  /** Its name, addresses and ports. */
  readonly signs: readonly string[];
}

/** Nodes by all that tells them apart: on one machine that is no address, and with a fixed port no port. */
export function calledAt(places: readonly Pick<NodePlace, 'name' | 'host' | 'ports'>[]): readonly Called[] {
  const signsOf = ({ name, host, ports }: (typeof places)[number]): string[] => [
    name,
    host,
    ...ports.flatMap((port) => [`${port}`, `${host}:${port}`]),
  ];
  const all = places.flatMap(signsOf);
  const isOwn = (sign: string): boolean => all.filter((other) => other === sign).length === 1;
  return places.map((place) => ({ name: place.name, signs: signsOf(place).filter(isOwn) }));
}

/** The nodes whose name, address or port stands in a text. */
export function nodesIn(text: string, nodes: readonly Called[]): readonly string[] {
  const tokens = text.match(/(\[[\da-f]*:[\da-f:]+\]|[\w.-]*\w)(:\d+(?![\w]|\.\d))?/gi) ?? [];
  const words = new Set(tokens.flatMap((token) => [token, ...token.split(/:(?=\d+$)/)]));
  return nodes.filter(({ signs }) => signs.some((sign) => words.has(sign))).map(({ name }) => name);
}

const leaderField = /^(is|current|raft)?(leader|master|(writable)?primary)(id|name|node|addr|address|url|host|port)?$/;
const roleField = /role$|state$|^(status|mode)$/;
const leaderRole = /^(state)?(leader|master|primary)$/i;
const denial = /\b(false|no|not|none|null|unknown|(state)?(follower|candidate)|replica|secondary|standby|slave)\b/i;

/** A node's opinion on the leader. `leader` is undefined where the node denies leading, or names no single node. */
interface Opinion {
  readonly leader: string | undefined;
}

/** The opinion in a response of node `asked`. Null where the body is silent on the matter, as "OK" is. */
export function opinionIn(text: string, asked: string, nodes: readonly Called[]): Opinion | null {
  const body = parseBody(text);
  if (reportsError(body)) return { leader: undefined };
  const stated = opinionInFields(fieldsOf(body), asked, nodes);
  if (stated !== null) return stated;

  const named = nodesIn(text, nodes);
  const denies = !isComposite(body) && (body === 0 || denial.test(text));
  if (denies || named.length > 0) return { leader: only(named.filter((name) => !denies || name !== asked)) };
  // A 1 may be a yes or the number of a node. As a number it comes from every node, and so gets no majority.
  const affirms = !isComposite(body) && /^(true|yes|1)$|\b(leader|master|primary)\W*$/i.test(String(body));
  return affirms ? { leader: asked } : null;
}

function opinionInFields(fields: readonly Field[], asked: string, nodes: readonly Called[]): Opinion | null {
  const valuesOf = (names: RegExp, among = fields) =>
    among.flatMap(([name, value]) => (names.test(name) ? [value] : []));
  const leads = (among: readonly Field[]): boolean =>
    valuesOf(leaderField, among).includes(true) ||
    valuesOf(roleField, among).some((role) => leaderRole.test(JSON.stringify(role).slice(1, -1)));

  const leaders = valuesOf(leaderField);
  const named = nodesIn(JSON.stringify(leaders), nodes);
  if (named.length > 0) return { leader: only(named) };
  // In a list of members, a flag speaks of its entry and not of the node that responded.
  const members = valuesOf(/^\d+$/).filter((member) => leads(fieldsOf(member, 1)));
  if (members.length > 0) return { leader: only(nodesIn(JSON.stringify(members), nodes)) };

  const [ownId] = valuesOf(/^((node|member|server)?id|self|me)$/);
  if (leads(fields) || (ownId != null && leaders.includes(ownId))) return { leader: asked };
  const isStated = leaders.length > 0 || denial.test(JSON.stringify(valuesOf(roleField)));
  return isStated ? { leader: undefined } : null;
}

const only = (names: readonly string[]): string | undefined => (names.length === 1 ? names[0] : undefined);
