import { type Document, isPair, visit } from 'yaml';
import { isCommandAt, isFields, MAX_DEPTH } from './fields.ts';

type Path = readonly (string | number)[];

const textMaps: ReadonlySet<unknown> = new Set(['env', 'headers', 'labels', 'requiredLabels']);
/** The keys of these maps are names of the user's, which may well be `env`. */
const namedParts: ReadonlySet<unknown> = new Set(['services', 'faults', 'probes']);

/** A reason may be the number of a ticket, and the id of a path may have only digits. */
const ofBaseline = /^(accept|findings|tested|untested)\..*\.(why|title|id|path|partnerPath|request)$/;

const isText = (path: Path): boolean =>
  ofBaseline.test(path.join('.')) ||
  (textMaps.has(path.at(-2)) && !namedParts.has(path.at(-3))) ||
  (typeof path.at(-1) === 'number' && isCommandAt(path.slice(0, -1))) ||
  [
    'target.version',
    'target.name',
    'target.before',
    'target.traffic',
    'target.traffic.run',
    'target.tests',
    'target.tests.run',
  ].includes(path.join('.'));

/**
 * The document's value, with text as it was typed wherever a program gets text. YAML would make 1.1 of `1.10`, 1234 of `01234`,
 * and one line of two. An anchor may be a number in one place and text in another, so the document is read in both ways.
 */
export function withTextAsTyped(document: Document.Parsed, source: string): unknown {
  const parsed: unknown = document.toJS();
  const typed = document.clone();
  visit(typed, {
    Scalar(key, scalar, ancestors) {
      if (key === 'key' || scalar.type !== 'PLAIN' || scalar.value === null || scalar.tag !== undefined) return;
      const pair = ancestors.at(-1);
      const hasLines = isPair(pair) && ['before', 'traffic', 'tests', 'run'].includes(String(pair.key));
      const lines = source.slice(scalar.range![0], scalar.range![1]).replace(/\s*\n\s*/g, '\n');
      if (typeof scalar.value !== 'string' || hasLines) scalar.value = lines;
    },
  });
  return merged(parsed, typed.toJS(), []);
}

function merged(parsed: unknown, typed: unknown, path: Path): unknown {
  if (path.length > MAX_DEPTH) return parsed;
  const part = (value: unknown, key: string | number): unknown => merged(value, Object(typed)[key], [...path, key]);
  if (Array.isArray(parsed)) return parsed.map(part);
  if (!isFields(parsed) || Object.getPrototypeOf(parsed) !== Object.prototype) return isText(path) ? typed : parsed;
  return Object.fromEntries(Object.entries(parsed).map(([key, value]) => [key, part(value, key)]));
}
