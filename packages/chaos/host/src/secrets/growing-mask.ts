import { type Mask, maskOf } from './mask.ts';
import { withoutTokens } from './tokens.ts';
import { isQuotedWord } from './words.ts';

/** The mask of a run. It also knows the tokens of well-known providers, and credentials that the run learns, as at a login. */
export function growingMask(
  learned: ReadonlySet<string>,
  credentials: readonly string[],
  declared: readonly string[] = [],
): Mask {
  let built = { size: 0, mask: maskOf(credentials, declared, new Set(), withoutTokens) };
  const current = (): Mask => {
    if (built.size === learned.size) return built.mask;
    const words = new Set([...learned].filter(isQuotedWord).map((one) => one.slice(1, -1)));
    const others = [...learned].filter((one) => !isQuotedWord(one));
    built = { size: learned.size, mask: maskOf([...credentials, ...others], declared, words, withoutTokens) };
    return built.mask;
  };
  return {
    text: (text) => current().text(text),
    log: Object.assign((text: string) => current().log(text), { learned }),
    ownText: (text) => current().ownText(text),
    data: (value) => current().data(value),
  };
}
