/**
 * Tells which lines of a stack only this entry runs.
 *
 * `withdraw` calls `balance_of`, which sends the read. The source has a second call of `balance_of`, in `show`, and no repair was tried
 * with that. So the line in `balance_of` is shared, and the first private line is that of `withdraw`.
 */
import { escapeRegExp, sumBy, uniq } from 'es-toolkit';
import type { Site } from '../findings/locator.ts';
import type { Line, SourceText } from '../instruments/code/sources.ts';

export interface Reach {
  /** The functions below this depth are helpers: they lead only to this call, and not to the other end of the change. */
  readonly helpers: number;
  /** The stacks of all requests with which the repair is tried. */
  readonly tried: readonly Site[];
  /** An endpoint outside the trial has sent the same statement. */
  readonly hasOtherSenders: boolean;
}

/** Without its class. Undefined for a callback. */
const nameOf = ({ frame }: Line): string | undefined => /(?:^|[.#])([\w$]+)$/.exec(frame.function ?? '')?.[1];

/** The depth of the innermost private line. It is the length of the stack where all lines are shared. */
export function privateDepthOf({ lines, texts }: Site, { helpers, tried, hasOtherSenders }: Reach): number {
  let depth = 0;
  for (const [at, line] of lines.entries()) {
    const [name, caller] = [nameOf(line), lines[at + 1]];
    const isHelper = at < helpers;
    if (name === undefined && caller?.frame.file === line.frame.file) continue;
    const call =
      name &&
      caller &&
      new RegExp(`(?:([\\w$]+)(?:\\(\\))?[?!]?\\.#?)?\\b${escapeRegExp(name)}\\b`).exec(caller.source);
    if (!call) {
      // A framework calls the handler, whereas a helper without a visible call is a hook or an override.
      if (!isHelper) break;
      if (caller !== undefined || hasOtherSenders) depth = at + 1;
      continue;
    }
    // Tests hardly mind a lock in a whole operation, but may well call a helper outside a transaction.
    const searched = texts.filter(({ isTest }) => isHelper || !isTest);
    const calls = countCalls(name, call[1], line.frame.file ?? '', searched);
    if (calls > countTriedCallers(line, tried) || (isHelper && hasOtherSenders)) depth = at + 1;
  }
  return depth;
}

function countTriedCallers({ frame }: Line, tried: readonly Site[]): number {
  const callers = tried.flatMap(({ lines }) =>
    lines.flatMap((one, at) => {
      const isSame = one.frame.file === frame.file && one.frame.function === frame.function;
      return isSame && lines[at + 1] ? `${lines[at + 1]!.frame.file}:${lines[at + 1]!.frame.line}` : [];
    }),
  );
  return uniq(callers).length;
}

/** A name such as `get` belongs to many classes, so it counts only after the same receiver, or within its own file. */
function countCalls(name: string, receiver: string | undefined, file: string, texts: readonly SourceText[]): number {
  const word = escapeRegExp(name);
  const count = (pattern: string, among = texts): number =>
    sumBy(among, ({ text }) => text.match(new RegExp(pattern, 'gm'))?.length ?? 0);
  const definition = `(?:\\b(?:def|function) ${word}\\b|^\\s*(?:(?:public|private|protected|static|async) )+${word}\\b)`;
  const isDistinct = /[a-z](_[a-z]|[A-Z])/.test(name) && count(definition) <= 1;
  // A function may also be handed on, as in `Depends(load_user)`.
  if (receiver === undefined)
    return count(`(?<!def |function |async |[\\w$${isDistinct ? '' : '.'}])${word}\\(|\\(${word}\\)`);
  if (isDistinct) return count(`\\.#?${word}\\b`);
  const own = texts.filter(({ path }) => path.endsWith(file));
  const isOwn = /^(this|self|cls)$/.test(receiver);
  const outer = isOwn ? 0 : count(`\\b${escapeRegExp(receiver)}(?:\\(\\))?[?!]?\\s*\\.${word}\\b`);
  return outer + count(`\\b(?:this|self|cls)\\.#?${word}\\b`, own);
}
