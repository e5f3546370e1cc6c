import { isCredentialName, MASKED } from './names.ts';

/** Without a telling route, a token must be longer than the random ids of Firebase and nanoid. */
const SHORTEST = { announced: 8, anywhere: 22 };

const path = /(?=\/)(?<![\w+.~-](?<!:\d{2,5}))(?:\\?\/[\w.~%=:@*{}-]{0,4096}){1,32}/g;
const announcing =
  /hook|invit|reset|recover|confirm|verif|activat|unsubscribe|unlock|magic|accept|redeem|claim|session|download|log-?in|sign-?(in|up)|^(share[ds]?|join|links?|callback)$/i;
const collection = /^[a-z_-]+s$/;
const uuid = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i;
/** An ObjectId, a key of a workload, a mail address, a time, or a file of code. */
const harmless = /^[\da-f]{24}$|qc[\da-f]{12}|@|%40|^\d{4}-\d\d-\d\d|\.([cm]?[jt]sx?|css|py|rb|go|php)(:|$)/;
/** As in `cus_NffrFeUfNV2Hib`, or a slug with a suffix. The exceptions are prefixes of keys. */
const typedId = /^(?!sk_|rk_|gh._|whsec_|tok|key_|pat_)[a-z]{2,10}_[A-Za-z\d]+$|^([a-z]{3,}-){2}/;
const shortWord =
  /^(a[nst]?|b[ey]|[dgnt]o|i[dfnops]|m[ey]|o[fknr]|u[ip]|db|fa|js|qr|v|cs[sv]|dns|html|https?|jwt|pdf|sms|smtp|sql|ss[hl]|tls|xml)$/i;

/** Whether a text falls into scraps where camelCase and slugs fall into words. */
export function looksRandom(text: string, leastScraps = 2): boolean {
  if (uuid.test(text) || /[b-df-hj-np-tv-xz]{7}/.test(text)) return true;
  const parts = text.split(/%[\dA-F]{2}|\b[a-z]2[a-z](?![a-z\d])|[\W_]/).filter(({ length }) => length > 4);
  const pieces = parts.flatMap((part) => part.match(/[A-Z]?[a-z]+|[A-Z]+(?![a-z])|(?<![\dvV])\d+(?=\D)/g) ?? []);
  const scraps = pieces.filter(
    (one) => !shortWord.test(one) && (one.length < 3 || !/[aeiouyAEIOU]|^[A-Z]+$/.test(one)),
  );
  return scraps.length >= leastScraps && scraps.length >= 0.4 * pieces.length;
}

function isToken(segment: string, isAnnounced: boolean): boolean {
  if (segment.length < SHORTEST[isAnnounced ? 'announced' : 'anywhere']) return false;
  const isUnlikeIds = /[a-z]/.test(segment) && /[A-Z]/.test(segment) && !typedId.test(segment);
  return isAnnounced ? looksRandom(segment) : isUnlikeIds && looksRandom(segment, 4);
}

/** Masks the tokens in paths. A segment such as `reset` announces them, up to the next collection: `/hooks/7/deliveries/ID` has none. */
export const withoutPathTokens = (text: string, onSecret?: (value: string) => void): string =>
  text.replace(path, (whole) => {
    let isAnnounced = false;
    return whole.replace(/[^/\\]+/g, (segment, at: number) => {
      const stem = segment.replace(/([.:][a-z]{2,12})?[.:}]?$/, '');
      const isHost = at === 2 && whole.startsWith('//');
      if (!isHost && !harmless.test(segment) && isToken(stem, isAnnounced)) {
        onSecret?.(stem);
        return MASKED + segment.slice(stem.length);
      }
      isAnnounced = announcing.test(stem) || isCredentialName(stem) || (isAnnounced && !collection.test(stem));
      return segment;
    });
  });
