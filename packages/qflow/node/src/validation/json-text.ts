/** Why JSON does not say what somebody wrote; the message goes on after the name of the place: "is no JSON: …". */
export class JsonUnfit extends Error {
  override readonly name = 'JsonUnfit';
}

/** Nodes take no value that is nested deeper, and deeper ones would meet the end of the stack somewhere. */
const greatestDepth = 64;

const tokens = /"[^"\\]*(?:\\.[^"\\]*)*"|[[{]|[\]}]|-?\d[\d.eE+-]*/g;

/**
 * Reads JSON of which nothing is lost: a number with more digits than the machine keeps would silently become another one.
 * @param depth how deep the value may be nested, itself included
 * @throws JsonUnfit
 */
export function parseJson(text: string, depth = Number.POSITIVE_INFINITY): unknown {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    throw new JsonUnfit(`is no JSON: ${(error as Error).message.replaceAll(/\s+/g, ' ')}`);
  }
  let open = 0;
  for (const token of text.match(tokens) ?? []) {
    if (token === '[' || token === '{') {
      open += 1;
      if (open > depth) {
        throw new JsonUnfit(`is nested more than ${depth} deep`);
      }
    } else if (token === ']' || token === '}') {
      open -= 1;
    } else if (!token.startsWith('"') && !isKept(token)) {
      throw new JsonUnfit(`has the number ${token}, which would become ${Number(token)}: write it as a text`);
    }
  }
  return value;
}

/** For a value of its own, such as the input of a flow. */
export const parseValue = (text: string): unknown => parseJson(text, greatestDepth);

/** Up to 15 digits are always kept (IEEE 754 binary64). */
const isKept = (number: string): boolean =>
  /^-?[\d.]{1,15}$/.test(number) ||
  (Number.isFinite(Number(number)) && decimalOf(number) === decimalOf(String(Number(number))));

/** One form for all ways to write a number. */
function decimalOf(number: string): string {
  const [, sign, whole = '', fraction = '', exponent = '0'] =
    /^(-?)(\d+)(?:\.(\d+))?(?:e([+-]?\d+))?$/i.exec(number) ?? [];
  const digits = (whole + fraction).replace(/^0+/, '');
  const significant = digits.replace(/0+$/, '');
  const scale = Number(exponent) - fraction.length + digits.length - significant.length;
  return significant === '' ? '0' : `${sign}${significant}e${scale}`;
}
