import { Cookie, CookieJar } from 'tough-cookie';

/** All servers of a system count as one secure site, whatever names its cookies expect: the run reaches it by addresses. */
const SITE = 'https://server.invalid';

/** The cookies of one session. */
export class Cookies {
  readonly #jar: CookieJar;

  constructor(jar = new CookieJar(undefined, { looseMode: true, prefixSecurity: 'unsafe-disabled' })) {
    this.#jar = jar;
  }

  copy(): Cookies {
    return new Cookies(this.#jar.cloneSync());
  }

  /** Stores the cookies of the response to a request for this path, and returns their values. */
  store(lines: readonly string[], path: string): readonly string[] {
    return lines.flatMap((line) => {
      const cookie = Cookie.parse(line, { loose: true });
      if (cookie === undefined) return [];
      cookie.domain = null;
      this.#jar.setCookieSync(cookie, `${SITE}${path}`, { ignoreError: true });
      return cookie.value;
    });
  }

  /** The values of `{cookie.NAME}`. */
  filling(): Record<string, string> {
    const all = this.#jar.getCookiesSync(SITE, { allPaths: true });
    return Object.fromEntries(all.map(({ key, value }) => [`cookie.${key}`, decoded(value)]));
  }

  /** The headers with the cookies for this path. A cookie that they state themselves wins. */
  addedTo(headers: Readonly<Record<string, string>>, path: string): Record<string, string> {
    const isCookie = ([name]: readonly [string, string]): boolean => name.toLowerCase() === 'cookie';
    const stated = Object.entries(headers).flatMap((header) => (isCookie(header) ? header[1].split(/;\s*/) : []));
    const own = this.#jar
      .getCookiesSync(`${SITE}${path}`)
      .filter(({ key }) => !stated.some((one) => one.startsWith(`${key}=`)));
    const cookie = [...stated, ...own.map((one) => one.cookieString())].join('; ');
    const others = Object.entries(headers).filter((header) => !isCookie(header));
    return Object.fromEntries(cookie === '' ? others : [...others, ['cookie', cookie]]);
  }
}

/** Rails and Laravel encode a token in its cookie, and expect it decoded in a header. */
function decoded(value: string): string {
  try {
    return decodeURIComponent(value);
  } catch {
    return value;
  }
}
