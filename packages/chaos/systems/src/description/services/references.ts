import { fillPlaceholders, placeholdersIn } from '@qflow/core';
import { serviceScope } from '../../http/placeholders.ts';
import { addressOf } from './external.ts';

/** Everything in a text that has the form of a reference to a service. */
export const referencesIn = (text: string) => placeholdersIn(text, serviceScope);

/** Fills in the services for which `urlOf` has a URL, and `dataOf` a folder. */
export const withServices = (
  text: string,
  urlOf: (service: string) => string | undefined,
  dataOf: (service: string) => string | undefined,
): string =>
  fillPlaceholders(text, serviceScope, ({ name, path }) => {
    if (path === 'data') return dataOf(name);
    const url = urlOf(name);
    return url !== undefined && (path === 'host' || path === 'port') ? addressOf(url)[path] : url;
  });
