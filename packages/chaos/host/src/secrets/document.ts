import { withoutCards } from './cards.ts';
import { decoded, isSecretField } from './credentials.ts';
import { isSecretByName, MASKED, secrecyOf } from './names.ts';
import { withoutPairValues } from './pairs.ts';
import { withoutPathTokens } from './paths.ts';

/** Documents are shown as excerpts. A value of megabytes would overflow the stack of a regular expression. */
const MOST_CHARACTERS = 65_536;

/** A string that may lack its end, with the colon that makes it a name; a number; or a bracket. */
const jsonToken = /"((?:[^"\\]|\\.)*)("?)(\s*:)?|-?\d[\d.]*|[[\]{}]/gs;
/** Each has three groups: the text before the value, the name within that text, and the value. */
const fieldForms = [
  // A form, a query, or a setting in prose.
  /(?<![^\s?&#;])(([\w.%[\]-]{1,64})=)([^\s&#"'\\]+)/g,
  // An argument in GraphQL, an attribute, or JSON within a string.
  /(?<![\w-])(([\w-]{1,64})(?:\\?["'])? ?[:=] ?\\?["'])((?:[^"'\\]|\\[^"])+)/g,
  // An element of XML.
  /(<([\w:-]{1,64})>)([^<]+)(?=<\/|$)/g,
];
export const sentence = /^\p{L}[\p{L}']*( [\p{L}\d'(),]+)+[.!]?$|^(required|invalid|missing)$/iu;

/**
 * The start of a body, with `***` for each secret. All else stays as it was written.
 * @param isRefusal a refusal lists its complaints by field, as in `{"password": "is too short"}`, and these stay
 */
export function maskedDocument(document: string, isRefusal = false, onSecret?: (value: string) => void): string {
  // Pairs come first, since a name under `setting_key` would itself be masked.
  const body = withoutPairValues(document.slice(0, MOST_CHARACTERS), onSecret);
  return withoutCards(withoutPathTokens(withoutFields(body, isRefusal, onSecret), onSecret));
}

function withoutFields(body: string, isRefusal: boolean, onSecret?: (value: string) => void): string {
  const hides = (name: string, value: string): boolean => {
    const isSecret = isSecretField(name, value) && !(isRefusal && sentence.test(value));
    if (isSecret) onSecret?.(value);
    return isSecret;
  };
  const inText = (text: string): string =>
    fieldForms.reduce(
      (rest, form) =>
        rest.replace(form, (whole, start, name, value) => (hides(decoded(name), value) ? start + MASKED : whole)),
      text,
    );
  if (!/^\s*(\[|\{\s*")/.test(body)) return inText(body);

  // The names of the open objects and lists. Everything within a secret field is secret.
  const around: string[] = [];
  let name = '';
  return body.replace(jsonToken, (token, text?: string, end = '', colon?: string) => {
    const outer = around.at(-1) ?? '';
    if (colon !== undefined) name = secrecyOf(outer) === 'certain' ? outer : text!;
    else if (text !== undefined) return `"${hides(name, text) ? MASKED : inText(text)}${end}`;
    else if ('[{'.includes(token)) around.push(name);
    else if (']}'.includes(token)) name = around.pop() ?? '';
    // A short number under such a name counts something, as in `"tokens": 12`.
    else if ((token.length > 3 || isSecretByName(name)) && hides(name, token)) return `"${MASKED}"`;
    return token;
  });
}
