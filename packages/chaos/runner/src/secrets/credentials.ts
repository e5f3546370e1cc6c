/** Names of headers, query parameters, flags, variables and fields that hold a credential. */
export const isCredentialName = (name: string): boolean => {
  const words = name.replace(/([a-z])([A-Z])/g, '$1-$2').toLowerCase();
  if (/[-_.](file|path|dir|sock|url|type|mode|ttl|timeout)$/.test(words)) return false;
  return /token|secret|passw|passphrase|credential|authorization|cookie|signature|(api|access)key|requirepass|masterauth|(^|[-_.])(key|auth|pass|sig|jwt)$|[-_.]pwd$/.test(
    words,
  );
};

/** Headers that say how to read a message, never who sent it. */
const plainHeader = /^(accept(-.*)?|content-.*|user-agent|host|origin|cache-control|connection)$/i;
const assignment = /(?<![\w.-])(?=(([\w.-]+)=([^\s&;"']+)))/g;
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
  return Object.entries(variables).flatMap(([name, value = '']) =>
    isCredentialName(name) && value.length >= 8 && !isSetting(value) ? [value] : [],
  );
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
      return [...inValue(part, [...path, `${at}`]), ...(followsFlag ? named(before, part, `${before} ${part}`) : [])];
    });
  }
  const [name = '', parent] = [path.at(-1), path.at(-2)];
  if (typeof value === 'number' && parent === 'env') return named(name, `${value}`, `${name}=${value}`);
  if (typeof value !== 'string') return [];
  if (parent === 'headers') return inHeader(name, value);
  // The path of a webhook is its only credential at Slack and its like.
  const webhookParts =
    parent === 'webhook'
      ? value
          .split(/[/?&=]/)
          .slice(3)
          .filter(looksGenerated)
      : [];
  return [...(name === 'key' ? [] : named(name, value, `${name}=${value}`)), ...inText(value), ...webhookParts];
}

function inHeader(name: string, value: string): readonly string[] {
  if (plainHeader.test(name) || isSetting(value) || (!isCredentialName(name) && isWord(value))) return [];
  const [, scheme = '', token = ''] = /^(\w+) +(\S+)$/.exec(value) ?? [];
  const login = /^basic$/i.test(scheme) ? Buffer.from(token, 'base64').toString() : '';
  const parameters = [...value.matchAll(/=\s*"?([^\s;,"]{6,})/g)].map(([, part = '']) => part);
  return [value, token, login, login.slice(login.indexOf(':') + 1), ...parameters].filter((part) => part !== '');
}

function inText(text: string): readonly string[] {
  const each = (pattern: RegExp, found: (match: RegExpMatchArray) => readonly string[]) =>
    [...text.matchAll(pattern)].flatMap(found);
  return [
    ...each(assignment, ([, whole = '', name = '', value = '']) => named(name, value, whole)),
    ...each(flag, ([, whole = '', name = '', ...value]) => named(name, value.join(''), whole)),
    ...each(jsonField, ([whole, name = '', value = '']) => named(name, value, whole)),
    ...each(headerLine, ([, name = '', value = '']) => (isCredentialName(name) ? inHeader(name, value) : [])),
    ...each(queryValue, ([, value = '']) => (looksGenerated(value) ? [value] : [])),
    ...each(userInfo, ([, user = '', password]) => [
      password || user,
      Buffer.from(decoded(`${user}:${password ?? ''}`)).toString('base64'),
    ]),
  ];
}

const named = (name: string, value: string, withContext: string): readonly string[] =>
  isCredentialName(name) && !isSetting(value) ? [value, withContext] : [];

/** A placeholder, a switch, another flag or the file of a key: no credential itself, whatever its name. */
const isSetting = (value: string): boolean =>
  /\{[\w.:-]+\}|^(true|false|yes|no|on|off|none|\$[A-Z_]+|--[a-z-]+|)$|\.(pem|key|crt|json)$/.test(value);

const looksGenerated = (value: string): boolean => !isWord(value) && /\d|[A-Z]/.test(value) && !isSetting(value);

/** Text that may well stand in a result for another reason, such as `test`, `postgres`, `leader-failure` or a date. */
export const isWord = (text: string): boolean => text.length < 8 || /^([a-z-]{1,19}|[\d.-]{1,11})$/.test(text);

export function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
