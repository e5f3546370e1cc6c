import { rules } from '@secretlint/secretlint-rule-preset-recommend';
import { MASKED } from './names.ts';

/** The other rules of secretlint read whole files, or find the passwords of URLs, which the mask knows already. */
const LEFT_OUT = /-(gcp|basicauth|database-connection-string|filter-comments)$/;
/** secretlint has no rule for the keys of Stripe, nor for a JSON Web Token. */
const furtherTokens = /\b(?:[sr]k_(?:live|test)|whsec)_[A-Za-z0-9]{10,}|\beyJ[\w-]{8,}\.eyJ[\w-]{8,}\.[\w-]{16,}/g;
/** Each known token has such a run of characters, so most texts need no rule. */
const longRun = /[\w+/.-]{18}/;

let found: (readonly [start: number, end: number])[] = [];

/** As much of secretlint's context as its rules use. Its own runner is asynchronous, and a mask is not. */
const context = {
  createTranslator: () => () => '',
  report: ({ range }: { readonly range: readonly [number, number] }) => found.push(range),
};
const scanners = rules.filter(({ meta }) => !LEFT_OUT.test(meta.id)).map((rule) => rule.create(context as never, {}));

/** Masks the tokens of well-known providers, such as GitHub's `ghp_…`, wherever they stand. */
export function withoutTokens(content: string): string {
  if (!longRun.test(content)) return content;
  found = [];
  for (const scanner of scanners) void scanner.file?.({ content } as never);
  const tokens = found.map(([start, end]) => content.slice(start, end));
  return tokens.reduce((rest, token) => rest.replaceAll(token, MASKED), content).replace(furtherTokens, MASKED);
}
