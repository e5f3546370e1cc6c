import { fillPlaceholders, placeholdersIn } from '@qflow/core';
import { serviceScope } from '../../http/placeholders.ts';
import { addressOf } from './external.ts';

/** Everything in a text that has the form of a reference to a service. */
export const referencesIn = (text: string) => placeholdersIn(text, serviceScope);

/** Fills in the services for which `urlOf` has a URL. */
export const withServices = (text: string, urlOf: (service: string) => string | undefined): string =>
  fillPlaceholders(text, serviceScope, ({ name, path }) => {
    const url = urlOf(name);
    return url !== undefined && (path === 'host' || path === 'port') ? addressOf(url)[path] : url;
  });
