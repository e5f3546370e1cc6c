import { tried } from '../child/unless.ts';
import { isCredentialName, secrecyOf } from './names.ts';

/** Headers that say how to read a message, never who sent it. */
const plainHeader = /^(accept(-.*)?|content-.*|user-agent|host|origin|cache-control|connection)$/i;
const assignment = /(?<![\w.-])(?=(([\w.-]+)=(?:'([^']+)'|"([^"]+)"|\{([^{}]*;[^{}]*)\}|([^\s&;"']+))))/g;
/** In a connection string; the shell's variable of this name is a directory. */
const odbcPassword = /(?:^|;)\s*pwd\s*=\s*\{?((?<=\{)[^}]+|[^;/][^;]*)/gi;
/** A login without a scheme: `app:PASSWORD@tcp(host)/db` of Go, `app/PASSWORD@//host` of Oracle. */
const bareLogin = /\w\/([^\s/]+)@\/\/|(?:^|[\s=])[\w.-]+:(?!\S*:?\/\/)(\S+)@(?=[\w(/[])(?!sha256:)/g;
const userFlag = /(?<!\S)(?:-u|--(?:[\w-]+-)?(?:user|login|basic))[ =]['"]?[^\s:'"]+:([^\s'"]+)/g;
const url = /https?:\/\/[^\s"']+/g;
const flag = /(?<!\S)(?=(--?([\w.-]+)\s+(?:'([^']+)'|"([^"]+)"|([^\s"'-][^\s"']*))))/g;
const jsonField = /"([\w.-]+)"\s*:\s*"([^"]+)"/g;
const headerLine = /(?:^|["'])([\w-]+): ([^"']+)/g;
const userInfo = /:\/\/([^\s/:@"']*)(?::([^\s/"']*))?@/g;
const queryValue = /[?&][\w.-]+=([^\s&"']+)/g;

/** The credentials anywhere in a configuration, each alone and with the text that introduces it. */
export function credentialsIn(configuration: unknown): readonly string[] {
  return [...new Set(inValue(configuration, []))];
}

/** Credentials among environment variables, which a module may read on its own. */
export function credentialsOfVariables(variables: Readonly<Record<string, string | undefined>>): readonly string[] {
  return Object.entries(variables).flatMap(([name, value = '']) => {
    const candidates = [...(isCredentialName(name) || abbreviated.test(name) ? [value] : []), ...inAddress(value)];
    const ofWebhook = /hook/i.test(name) ? webhookParts(value) : [];
    return [...candidates.filter((one) => one.length >= SHORTEST_IN_VARIABLE && !isSetting(one)), ...ofWebhook];
  });
}

/** A secret key, and a personal access token. Under a field of that name they mostly mean something else. */
const abbreviated = /_(SK|PAT)$/;

/** Nobody has named these variables to the tool, and a shorter value would spoil other text. */
const SHORTEST_IN_VARIABLE = 8;

/** The credentials within a URL or a connection string, which a program may print apart from it. */
function inAddress(address: string): readonly string[] {
  // A token may stand in place of the user.
  const logins = [...address.matchAll(userInfo)].map(
    ([, user = '', password]) => password || (user.length >= SHORTEST_KEY && looksGenerated(user) ? user : ''),
  );
  const fields = [...address.matchAll(assignment)].flatMap(([, , name = '', ...value]) =>
    isCredentialName(name) ? value.join('') : [],
  );
  return [...logins, ...fields];
}

/** The values that stand under this name anywhere, also as `NAME=value` or `--NAME value` within a text. */
export function valuesNamed(name: string, within: unknown, depth = 0): readonly string[] {
  if (typeof within === 'string') {
    return [...within.matchAll(assignment), ...within.matchAll(flag)].flatMap(([, , found = '', ...value]) =>
      found.replace(/^-+/, '') === name ? value.join('') : [],
    );
  }
  if (typeof within !== 'object' || within === null || depth > MAX_DEPTH) return [];
  return Object.entries(within).flatMap(([key, part]) => {
    const isNamed =
      key.toLowerCase() === name.toLowerCase() || (Array.isArray(within) && within[Number(key) - 1] === `--${name}`);
    return isNamed && ['string', 'number'].includes(typeof part) ? String(part) : valuesNamed(name, part, depth + 1);
  });
}

/** Bounds the walk through an object that refers to itself. */
const MAX_DEPTH = 8;

function inValue(value: unknown, path: readonly string[]): readonly string[] {
  if (typeof value === 'object' && value !== null) {
    if (path.length > MAX_DEPTH) return [];
    if (!Array.isArray(value)) return Object.entries(value).flatMap(([name, part]) => inValue(part, [...path, name]));
    return value.flatMap((part, at) => {
      const before: unknown = value[at - 1];
      const followsFlag = typeof part === 'string' && typeof before === 'string' && /^--?[\w.-]+$/.test(before);
      const afterFlag = followsFlag
        ? [...named(before, part, `${before} ${part}`), ...inText(`${before} ${part}`)]
        : [];
      return [...inValue(part, [...path, `${at}`]), ...afterFlag];
    });
  }
  const [name = '', parent] = [path.at(-1), path.at(-2)];
  if (typeof value === 'number' && parent === 'env') return named(name, `${value}`, `${name}=${value}`);
  if (typeof value !== 'string') return [];
  if (parent === 'headers') return inHeader(name, value);
  const ofWebhook = /hook/i.test(`${parent} ${name}`) ? webhookParts(value) : [];
  return [...(name === 'key' ? [] : named(name, value, `${name}=${value}`)), ...inText(value), ...ofWebhook];
}

/** The path of a webhook is its only credential at Slack and its like. */
const webhookParts = (address: string): readonly string[] =>
  address
    .split(/[/?&=]/)
    .slice(3)
    .filter(looksGenerated);

function inHeader(name: string, value: string): readonly string[] {
  if (plainHeader.test(name) || isSetting(value) || (!isCredentialName(name) && isWord(value))) return [];
  const [, scheme = '', token = ''] = /^(\w+) +(\S+)$/.exec(value) ?? [];
  const login = /^basic$/i.test(scheme) ? Buffer.from(token, 'base64').toString() : '';
  const parameters = [...value.matchAll(/=\s*"?([^\s;,"]{6,})/g)].map(([, part = '']) => part);
  // An API key may stand in place of the user.
  const password = login.slice(login.indexOf(':') + 1) || (isWord(login.slice(0, -1)) ? '' : login.slice(0, -1));
  return [value, token, login, password, ...parameters].filter((part) => part !== '');
}

function inText(text: string): readonly string[] {
  const each = (pattern: RegExp, found: (match: RegExpMatchArray) => readonly string[]) =>
    [...text.matchAll(pattern)].flatMap(found);
  return [
    ...each(assignment, ([, whole = '', name = '', ...value]) => named(name, value.join(''), whole)),
    ...[odbcPassword, bareLogin, userFlag].flatMap((pattern) =>
      each(pattern, ([, ...value]) => [value.join('')].filter((one) => !isSetting(one) && !/^\d{1,5}$/.test(one))),
    ),
    ...each(url, ([address]) => (/hook/i.test(address) ? webhookParts(address) : [])),
    ...each(flag, ([, whole = '', name = '', ...value]) => named(name, value.join(''), whole)),
    ...each(jsonField, ([whole, name = '', value = '']) => named(name, value, whole)),
    ...each(headerLine, ([, name = '', value = '']) => (isCredentialName(name) ? inHeader(name, value) : [])),
    ...each(queryValue, ([, value = '']) => (looksGenerated(value) ? [value] : [])),
    ...each(userInfo, ([, user = '', password]) => [
      // A token may stand in place of the user.
      ...(password ? [password] : isWord(user) ? [] : [user]),
      Buffer.from(decoded(`${user}:${password ?? ''}`)).toString('base64'),
    ]),
  ];
}

function named(name: string, value: string, withContext: string): readonly string[] {
  if (isSetting(value) || !(name === 'key' ? looksGenerated(value) : isCredentialName(name))) return [];
  return isCredential(name, value) ? [value, withContext] : [withContext];
}

/** Whether to mask a value wherever it stands. A plain word would spoil other text, so its name must leave no doubt. */
export function isCredential(name: string, value: string): boolean {
  const isPlain = isWord(value) && /^([A-Za-z-]*|\d*)$/.test(value);
  return secrecyOf(name) === 'certain' || (secrecyOf(name) !== 'none' && !isPlain);
}

/** The keys of a workload are shorter. */
const SHORTEST_KEY = 24;

/** Whether to hide a value beside its name. Under a doubtful name, the value decides. */
export function isSecretField(name: string, value: string): boolean {
  const secrecy = /^keys?$/i.test(name) ? (value.length < SHORTEST_KEY ? 'none' : 'possible') : secrecyOf(name);
  if (secrecy === 'possible') return looksGenerated(value) && !/^\d{4}-\d\d-\d\d/.test(value);
  return secrecy !== 'none' && value !== '';
}

/** A placeholder, a switch, another flag or the file of a key: no credential itself, whatever its name. */
const isSetting = (value: string): boolean =>
  /^(true|false|yes|no|on|off|none|\$[A-Z_]+|--[a-z-]+|)$|\.(pem|key|crt|json)$/.test(value) ||
  (value.search(placeholder) >= 0 && value.split(placeholder).every((part) => !/\d|.[A-Z]/.test(part)));

/** A password may have braces too, but seldom only plain words beside them. */
const placeholder = /\$\{\w+\}|\{[a-z][a-z\d-]*(?:[.:][\w.-]+)?\}/;

export const looksGenerated = (value: string): boolean => !isWord(value) && /\d|[A-Z]/.test(value) && !isSetting(value);

/** Text that may well stand in a result for another reason, such as `test`, `postgres`, `leader-failure` or a date. */
export const isWord = (text: string): boolean => text.length < 8 || /^([a-z-]{1,19}|[\d.-]{1,11})$/.test(text);

export const decoded = (text: string): string =>
  text.includes('%') ? (tried(() => decodeURIComponent(text)) ?? text) : text;
