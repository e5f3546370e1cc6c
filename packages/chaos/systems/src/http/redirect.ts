import type { Asked } from './in-turn.ts';
import { type Called, nodesIn } from './leader.ts';
import type { PlainRequest } from './request-template.ts';

/** Where a node sends whoever asked it. */
export interface Redirect {
  /** The node of the system that is to be asked, by name. */
  readonly to: string;
  readonly request: PlainRequest;
}

/** With these, the node says that it did nothing, and that the very same is to be asked elsewhere. */
const sameAgain = [307, 308];

/**
 * Where the answer leads, if that is another request to a node of the system, which may be sent: a read, or whatever a
 * follower hands on to its leader. Nobody else is ever asked.
 */
export function redirectOf(
  { answer, node }: Asked,
  asked: PlainRequest,
  nodes: readonly Called[],
  endpoint = 'http://same.invalid',
): Redirect | null {
  if (answer.came !== 'answer' || answer.location === undefined) return null;
  const isRead = asked.method === 'GET' && answer.status >= 300 && answer.status < 400;
  if (!isRead && !sameAgain.includes(answer.status)) return null;
  const base = new URL(endpoint).origin;
  if (!URL.canParse(answer.location, base)) return null;
  const { origin, host, pathname, search } = new URL(answer.location, base);
  const [to, ...others] = origin === base ? [node] : nodesIn(host, nodes);
  return to === undefined || others.length > 0 ? null : { to, request: { ...asked, path: `${pathname}${search}` } };
}
