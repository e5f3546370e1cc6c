import { escapeRegExp } from 'es-toolkit/string';
import { withoutCards } from './cards.ts';
import { decoded, isSecretField, isWord, looksGenerated } from './credentials.ts';
import { sentence } from './document.ts';
import { isCredentialName, isSecretByName, MASKED } from './names.ts';
import { withoutPairValues } from './pairs.ts';
import { withoutPathTokens } from './paths.ts';
import { remembering } from './remembering.ts';
import { isNoName, isValue, withoutWords } from './words.ts';

export interface MaskLog {
  (lines: string): string;
  /** The credentials that the run has learned so far, in their order. Earlier lines may hold them. */
  readonly learned?: ReadonlySet<string>;
}

/** Replaces credentials by `***`. Masking happens on the way out: checks always judge the unmasked history. */
export interface Mask {
  /** For text that the system under test may have written: errors and reasons. */
  text(text: string): string;
  /** For a node's log. It has no sentence of the tool, so a test's password is masked in prose too. */
  readonly log: MaskLog;
  /** For the tool's own text. A password that is a plain word stays, so that `pass` or `redis.yaml` is never masked. */
  ownText(text: string): string;
  /** A masked copy of plain data, with the same shape. */
  data<Value>(value: Value): Value;
}

/** Shorter credentials are masked only together with their context, as in `token=1`. */
const MIN_LENGTH = 4;
/** An excerpt that ends within a credential is recognised by so many of its first characters. */
const MIN_PREFIX = 6;

/** Credentials that no configuration names, recognised by their syntax. The first group stays. */
const patterns = [/(:\/\/[^\s/:@"'\\]*:)[^\s/"'\\]+(?=@)/g, /(\b(?:Bearer|Basic) )(?=[\w.~+/-]*[\d=])[\w.~+/=-]{8,}/g];

const queryField = /([?&]([\w.%[\]-]{1,64})=)([^\s&"'\\{<]+)(?<![;,:)])/g;
const maskedQueryField = (whole: string, start: string, name: string, value: string): string =>
  isCredentialName(decoded(name)) && isSecretField(decoded(name), value) ? start + MASKED : whole;

/** A setting as programs log it: `NAME=value`, `"name": "value"` or `name: 'value'`. The program may have read it from anywhere. */
const setting = /(?<![\w.-])([\w.-]{2,64})(=["']?|\\?["']?: ?\\?["'])([^\s"'\\&;,]{8,})/g;

/** The keys of a workload and fencing tokens have such names too, but are short, numbers or plain words. */
const maskedSetting = (whole: string, name: string, sign: string, value: string): string =>
  isCredentialName(name) && looksGenerated(value) && /[A-Za-z]/.test(value) ? name + sign + MASKED : whole;

/** A field with a quoted value, a number, or the value of a form. */
const shortField =
  /(?<![\w.%[\]-])([\w.%[\]-]{3,64})(?:(\\{0,7}["']|)(?:: ?| ?=> ?|=)(?:\\{0,7}["']([^"'\\\n&={[]{1,64})(?=\\{0,7}["'])|(\d{3,19})(?=\s?[,}]|$))|=([^\s"'\\&;,(){<$?]{1,64})(?![^\s"'\\&;,)]))/gm;

function maskedShortField(
  whole: string,
  name: string,
  quote = '',
  quoted?: string,
  number?: string,
  plain?: string,
): string {
  const value = quoted ?? number ?? plain!;
  if (!isSecretByName(decoded(name)) || sentence.test(value)) return whole;
  return whole.slice(0, -value.length) + (number === undefined ? MASKED : quote + MASKED + quote);
}

const METHOD = '\\b(?:GET|HEAD|POST|PUT|PATCH|DELETE)';
/** Other paths in the tool's own text name files. */
const route = new RegExp(`${METHOD} /\\S+`, 'g');

/** Fields that programs look up, compare or run, and text that an experiment's author wrote. */
const ownFields: ReadonlySet<string> = new Set([
  ...['id', 'experiment', 'name', 'fault', 'node', 'nodes', 'components', 'run', 'version', 'artefacts', 'replay'],
  ...['verdict', 'type', 'f', 'key', 'process', 'phase', 'event', 'kind', 'stage', 'category', 'severity', 'by'],
  ...['at', 'startedAt', 'settings', 'configuration', 'unit', 'definition', 'question', 'expectation', 'marks'],
  ...['endpoint', 'check', 'status', 'outcome', 'consequence', 'experiments', 'finding', 'cases', 'again', 'places'],
  ...['title', 'meaning', 'advice', 'cure', 'excuse', 'comparedWith', 'fingerprint', 'rerun'],
]);

/** A finding lists its endpoints by name, while those of a result quote responses. A tried fix names code, as places do. */
const isOwnField = (name: string, value: unknown): boolean =>
  ownFields.has(name) ||
  (name === 'fix' && typeof value === 'object') ||
  (name === 'endpoints' && typeof Object(value)[0] === 'string');

/**
 * @param declared values that the user has called secrets: these are masked in the tool's own text too, even if they are words
 * @param words ordinary words that recorded traffic has used as credentials: these are masked where they stand as values
 * @param byForm masks further credentials
 */
export function maskOf(
  credentials: readonly string[],
  declared: readonly string[] = [],
  words: ReadonlySet<string> = new Set(),
  byForm = (text: string): string => text,
): Mask {
  const all = [...new Set([...credentials, ...declared].flatMap(spellings))]
    .filter(({ length }) => length >= MIN_LENGTH)
    .sort((one, other) => other.length - one.length);
  const distinctive = all.filter((one) => !isWord(one) || /[ =]/.test(one) || declared.includes(one));
  // A credential with its name in front would mask that name wherever it stands alone.
  const long = all.filter((one) => one.length >= 2 * MIN_PREFIX && labelOf(decoded(one.replaceAll('+', ' '))) === '');
  const [maskAll, maskDistinctive] = [replacing(all, distinctive), replacing(distinctive)];
  const ownText = remembering((given) =>
    byForm(maskDistinctive(given)).replace(route, (found) => withoutPathTokens(found)),
  );
  function foreignText(given: string): string {
    // Known credentials come first: one that has lost a part to another rule would no longer be found.
    const rest = withoutPairValues(byForm(long.reduce(withoutPrefix, maskAll(given))));
    return withoutCards(withoutPathTokens(rest)).replace(setting, maskedSetting).replace(shortField, maskedShortField);
  }
  const text = (given: string): string => withoutWords(foreignText(given), words, isValue);
  const log = (given: string): string => withoutWords(foreignText(given), words, isNoName);

  /** A credential may be known only with the word before it, as in `--password root`. */
  function command(words: readonly string[]): readonly string[] {
    const line = words.join(' ');
    return ownText(line) === line ? words : ownText(line).split(' ');
  }

  function data(value: unknown, isOwn: boolean): unknown {
    if (typeof value === 'string') return isOwn ? ownText(value) : text(value);
    if (typeof value !== 'object' || value === null) return value;
    if (Array.isArray(value)) return value.map((part) => data(part, isOwn));
    if ('toJSON' in value && typeof value.toJSON === 'function') return data(value.toJSON(), isOwn);
    // The values of operations must stay distinct, or the stored history would be judged differently.
    const isOperation = 'process' in value && typeof value.process === 'number';
    return Object.fromEntries(
      Object.entries(value).map(([name, part]) => [
        ownText(name),
        isOwn && name === 'testCommand' && Array.isArray(part)
          ? command(part)
          : data(part, isOwn || isOwnField(name, part) || (isOperation && name === 'value')),
      ]),
    );
  }
  return { text, log, ownText, data: <Value>(value: Value) => data(value, false) as Value };
}

/** A server echoes a credential as it came, or as its URL or JSON library writes it. Logs are read byte by byte, line by line. */
export function spellings(credential: string): readonly string[] {
  return [credential, decoded(credential), ...credential.split(/\r?\n/)].flatMap((plain) => {
    const inJson = JSON.stringify(plain).slice(1, -1);
    const bytes = Buffer.from(plain);
    const inForm = new URLSearchParams([['', plain]]).toString().slice(1);
    const inUrl = encodeURIComponent(bytes.toString());
    return [plain, inJson, inJson.replaceAll('/', '\\/'), inUrl, inForm, bytes.toString('latin1')];
  });
}

/** The name in front of a credential, with its sign. It stays, so that a reader can tell which credential was there. */
function labelOf(credential: string): string {
  const [label = '', name = ''] =
    /^([A-Za-z_.-][\w.-]*)[ =](?=[^=])/.exec(credential) ?? /^\\?"([\w.-]+)\\?"\s*:\s*\\?"/.exec(credential) ?? [];
  return /^(Bearer|Basic|key)$/.test(name) || isCredentialName(name) ? label : '';
}

/** @param everywhere the others are plain words, which stay in the path of a route */
function replacing(credentials: readonly string[], everywhere = credentials): (text: string) => string {
  const sources = credentials.map((one) => {
    const literal = escapeRegExp(one);
    if (!isWord(one)) return literal;
    const outsideRoutes =
      everywhere.includes(one) || !/^[a-z-]+$/i.test(one) ? '' : `(?<!${METHOD} /[\\w/*{}.-]{0,256})`;
    // A word is no credential as part of a longer word, as the name of a field, or as the scheme of a URL.
    return `(?<![A-Za-z0-9](?<!\\\\[nrt]|%[\\dA-F]{2}))${literal}(?![A-Za-z0-9]|\\\\?": ?\\\\?"|://)${outsideRoutes}`;
  });
  const known = new RegExp(sources.join('|') || '(?!)', 'g');
  const masked = (found: string): string => {
    const label = labelOf(found);
    return label + MASKED + (/\\?"$/.exec(label)?.[0] ?? '');
  };
  return (text) =>
    patterns
      .reduce((rest, pattern) => rest.replace(pattern, `$1${MASKED}`), text.replace(known, masked))
      .replace(queryField, maskedQueryField);
}

/** Masks the start of a credential at the end of an excerpt, which was cut before any masking. */
function withoutPrefix(text: string, credential: string): string {
  const head = credential.slice(0, MIN_PREFIX);
  let rest = text;
  for (let start = rest.indexOf(head); start >= 0; start = rest.indexOf(head, start + 1)) {
    let end = start;
    while (end < rest.length && rest[end] === credential[end - start]) end += 1;
    const isCut =
      /^(…|\.{3})/.test(rest.slice(end, end + 3)) ||
      (!isWord(rest.slice(start, end)) && /^["\n]?$/.test(rest[end] ?? ''));
    if (isCut) rest = rest.slice(0, start) + MASKED + rest.slice(end);
  }
  return rest;
}

/** Masks an error in place, so that its class still decides the exit code. */
export function maskedError(thrown: unknown, mask: Mask): unknown {
  if (!(thrown instanceof Error)) return thrown;
  // A usage error names files and settings, which a password may resemble.
  const masked = thrown.name === 'Misuse' ? mask.ownText : mask.text;
  return Object.defineProperties(thrown, {
    message: { value: masked(thrown.message) },
    stack: { value: masked(thrown.stack ?? thrown.message) },
  });
}
