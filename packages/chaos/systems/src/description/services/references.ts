import { addressOf } from './external.ts';

/** `{db}` and `{db.host}`. */
const pattern = /\{([a-z][a-z0-9-]*)(?:\.([a-z]+))?\}/g;

/** Everything in a text that has the form of a reference to a service. */
export const referencesIn = (text: string) =>
  [...text.matchAll(pattern)].map(([whole, name = '', part]) => ({ whole, name, part }));

/** Fills in the services for which `urlOf` has a URL. */
export const withServices = (text: string, urlOf: (service: string) => string | undefined): string =>
  text.replace(pattern, (whole, name: string, part: string | undefined) => {
    const url = urlOf(name);
    if (url === undefined) return whole;
    return part === 'host' || part === 'port' ? String(addressOf(url)[part]) : url;
  });
