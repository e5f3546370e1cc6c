import { fillPlaceholders, type PlaceholderScope, placeholdersIn } from '@qflow/core';
import { serviceScope } from '../../http/placeholders.ts';
import { databasePartsOf } from '../../system/database-url.ts';
import { addressOf } from './external.ts';

/** Everything in a text that has the form of a reference to a service. */
export const referencesIn = (text: string) => placeholdersIn(text, serviceScope);

/** In a template, `${host}` and `{{name}}` belong to the language of the file. */
export const templateScope: PlaceholderScope = { form: /^[a-z]/, notAfter: ['$', '{'] };

/** A template without those braces. */
export const withoutForeignBraces = (template: string): string => template.replace(/[${]\{+/g, ' ');

/** Fills in the services for which `urlOf` has a URL. `directOf` has the parts that no link leads to. */
export const withServices = (
  text: string,
  urlOf: (service: string) => string | undefined,
  directOf: (service: string, part: 'data' | 'inbox') => string | undefined,
): string =>
  fillPlaceholders(text, serviceScope, ({ name, path }) => {
    if (path === 'data' || path === 'inbox') return directOf(name, path);
    const url = urlOf(name);
    if (url === undefined || path === undefined) return url;
    return path === 'host' || path === 'port' ? addressOf(url)[path] : databasePartsOf(url).get(path);
  });
