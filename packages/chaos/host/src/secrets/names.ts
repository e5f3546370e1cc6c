import { remembering } from './remembering.ts';

export const MASKED = '***';

// The one list of names for secrets. The patterns read a name as lower-case words with hyphens between them.
const certain =
  /token|secret|passw|pass-?(phrase|code)|credential|authorization|cookie|signature|(api|access|private|priv|signing|encryption|master|licen[cs]e)-?key|requirepass|masterauth|(recovery|backup)-?code|(^|-)(auth|pass|pw|pwd|sig|jwt|salt|pepper|t?otp)$/;
const ofCard = /(^|-)(cv[cvn]2?|csc|(card|security)-?code|(card|cc)-?(number|num|no))$/;
const ofPassword = /passw(or)?d(-confirm(ation)?)?$|passphrase$/;
/** `stripe_key` is a secret, and `project_key` is none. */
const likely = /(^|-)key$|-keys$/;
const possible = /hash|salt|session|sessid|dsn|sha1|[cx]srf|keys?($|-)|(^|-)(sid|pwd|jwt)($|-)/;
/** These name a property of a secret, or a key that opens nothing. */
const property = /-(file|path|dir|sock|url|type|mode|ttl|timeout|at|count)$/;
const lookupKey = /(^|-)(idempotency|primary|foreign|sort|partition|routing|cache)-?keys?$/;

const wordsOf = remembering((name) =>
  name
    .slice(-256)
    .replace(/([a-z\d])([A-Z])/g, '$1-$2')
    .toLowerCase()
    .replace(/[^a-z\d]+/g, '-')
    .replace(/(-(base64|b64|hex|pem|old|new|\d*))+$/, ''),
);

/** How surely the value under a name is a secret, in any spelling: `signing_key`, `signingKey`, `--signing-key`, `user[pwd]`. */
export function secrecyOf(name: string): 'certain' | 'likely' | 'possible' | 'none' {
  const words = wordsOf(name);
  // The shell's `PWD` is a directory.
  if (name === 'PWD') return 'possible';
  if (ofCard.test(words)) return 'certain';
  if (certain.test(words)) return property.test(words) ? 'possible' : 'certain';
  if (lookupKey.test(words)) return 'none';
  // A plain `key` is mostly half of a pair.
  if (likely.test(words) && name !== 'key') return 'likely';
  return possible.test(words) ? 'possible' : 'none';
}

/** Names of headers, query parameters, flags, variables and fields that hold a credential. */
export const isCredentialName = (name: string): boolean => ['certain', 'likely'].includes(secrecyOf(name));

/** Names under which even a plain word or a short number is a secret. */
export const isSecretByName = (name: string): boolean => [ofCard, ofPassword].some((one) => one.test(wordsOf(name)));

/** The half of a pair that a field holds, as in `{key, value}` or the columns `option_name` and `option_value`. */
export function roleInPair(field: string): 'name' | 'value' | undefined {
  const words = wordsOf(field);
  if (/(^|-)val(ues?)?$/.test(words)) return 'value';
  return /(^|-)(name|key)$|^-?(id|setting|option|field|var|variable|param|parameter)$/.test(words) ? 'name' : undefined;
}
