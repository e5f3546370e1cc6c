// This folder takes routes from web frameworks, so that the tool knows `/cards/7/spend` as the endpoint `/cards/{id}/spend`.
import type { Route } from '../../messages.ts';

/** The route of each request, which is read when the response starts. */
export const matchedRoutes = new WeakMap<object, () => Route | undefined>();

/**
 * Nothing for a catch-all, a regular expression, or a required parameter without a value.
 * @param pattern with `:name` for each parameter
 */
export function routeFrom(pattern: unknown, values: Readonly<Record<string, unknown>> = {}): Route | undefined {
  if (typeof pattern !== 'string' || /\(\.[*+]\)/.test(pattern)) return undefined;
  const required = pattern.replace(/{.*}/, '').match(/(?<=[^:\\]:)\w+\b(?!(\(.*\))?\?)/g) ?? [];
  if (required.some((name) => values[name] === undefined)) return undefined;
  const params: Record<string, string> = {};
  const template = pattern
    .replace(/(:\w+)\((?:[^()]|\([^()]*\))*\)/g, '$1')
    .replace(/[{}]/g, '')
    .replace(/([/.]?)(?<![:\\]):(\w+)\??/g, (_, separator, name) => {
      if (values[name] === undefined) return '';
      params[name] = String(values[name]);
      return `${separator}{${name}}`;
    })
    .replace(/[:\\]:/g, ':')
    .replace(/\/+(?=\/|$)/g, '');
  return /[*(+?]/.test(template) ? undefined : { template: template || '/', params };
}
