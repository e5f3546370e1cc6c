import type { Random } from '@qflow/ports';

/** The share of runs in which some values are large. */
const LARGE = 0.35;

/**
 * Gives some texts a size, as `name~bytes`: a client fills such a text up, and the history stays small. Most sizes are near the
 * greatest, since messages and logs split only there.
 */
export function drawSizes(random: Random, mostBytes = 0): (name: string) => string {
  const share = mostBytes > 0 && random.unit() < LARGE ? Math.sqrt(random.unit()) : 0;
  return (name) =>
    share > 0 && random.unit() < share ? `${name}~${Math.ceil(mostBytes * (1 - random.unit() ** 4))}` : name;
}

const sized = /^[\w-]+~(\d{1,7})/;

/** The text that `name~bytes` stands for; any other stays as it is. Its filling has more bytes than letters. */
export function filled(text: string): string {
  const [head, bytes] = sized.exec(text) ?? [];
  if (head !== text) return text;
  const room = Math.max(0, Number(bytes) - text.length);
  return text + '.'.repeat(room % 2) + 'é'.repeat(Math.floor(room / 2));
}

/** The short form of a text that came back whole. One that was changed stays as it is, so that checks know it for nobody's. */
export function unfilled(text: string): string {
  const [head] = sized.exec(text) ?? [];
  return head !== undefined && filled(head) === text ? head : text;
}
