/** `{name}`, `{name.path}` or `{name:use}` in a text. */
export interface Placeholder {
  /** With its braces. */
  readonly whole: string;
  /** Without its braces. */
  readonly inner: string;
  readonly name: string;
  readonly path: string | undefined;
  readonly use: string | undefined;
  readonly offset: number;
}

/** The braces that are placeholders in one kind of text. All others stay as they are, as in JSON, SQL and GraphQL. */
export interface PlaceholderScope {
  /** Matches the whole text between the braces. */
  readonly form: RegExp;
  /** Characters after which a brace belongs to another language. */
  readonly notAfter?: readonly string[];
}

const braces = /\{(([A-Za-z][\w@$[\]-]*)(?:\.([\w.:@$[\]-]*)|:([\w.:@$[\]-]*))?)\}/g;

export const placeholdersIn = (text: string, { form, notAfter = [] }: PlaceholderScope): readonly Placeholder[] =>
  [...text.matchAll(braces)]
    .map(({ 0: whole, 1: inner = '', 2: name = '', 3: path, 4: use, index: offset }) => ({
      whole,
      inner,
      name,
      path,
      use,
      offset,
    }))
    .filter(({ inner, offset }) => form.test(inner) && !notAfter.includes(text.charAt(offset - 1)));

/** Replaces each placeholder that has a value. Values are not searched for further placeholders. */
export function fillPlaceholders(
  text: string,
  scope: PlaceholderScope,
  lookUp: (placeholder: Placeholder) => string | number | undefined,
): string {
  let [filled, end] = ['', 0];
  for (const placeholder of placeholdersIn(text, scope)) {
    filled += `${text.slice(end, placeholder.offset)}${lookUp(placeholder) ?? placeholder.whole}`;
    end = placeholder.offset + placeholder.whole.length;
  }
  return filled + text.slice(end);
}
