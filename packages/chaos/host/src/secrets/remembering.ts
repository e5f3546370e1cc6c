const REMEMBERED = { texts: 1_024, length: 24 };

/** Each line of a history or a log repeats the same few names and words. */
export function remembering(convert: (text: string) => string): (text: string) => string {
  const known = new Map<string, string>();
  return (text) => {
    if (text.length > REMEMBERED.length) return convert(text);
    if (known.size >= REMEMBERED.texts) known.clear();
    if (!known.has(text)) known.set(text, convert(text));
    return known.get(text)!;
  };
}
