// A test may have set the search path, a role or the tenant on its connection. The connections of cases need the same.
import type { Internal } from '../hooks/wrap.ts';

export type Setting = readonly [name: string, value: string];

/** A setting of the application's own has a dot in its name. The server does not list those. */
const CUSTOM_NAME = /(?:\bset\s+(?:local\s+|session\s+)?"?|\bset_config\s*\(\s*')(\w+\.[\w.]+)/gi;
/** The role comes last, since it may lack the right to make the others. */
const READ = `select name::text, current_setting(name, true) from (
    select name from pg_settings where source = 'session' and name not like 'transaction%' union select unnest($1::text[])
  ) as names where current_setting(name, true) is not null order by name = 'role'`;

const customNames = new Set<string>();

export function noteSettings(sql: string, [first, second]: readonly Internal[]): void {
  if (!/^(set|begin)\b|\bset_config\b/i.test(sql)) return;
  for (const [, name] of sql.matchAll(CUSTOM_NAME)) customNames.add(name!);
  for (const [, place] of sql.matchAll(/\bset_config\s*\(\s*\$(\d+)/gi)) {
    const name = (first.values ?? second)?.[Number(place) - 1];
    if (typeof name === 'string') customNames.add(name);
  }
}

/** Its rows are `Setting`s. */
export const queryOfSettings = () => ({ text: READ, values: [['role', ...customNames]], rowMode: 'array' });

export function queryToApply(settings: readonly Setting[], scope: 'session' | 'transaction') {
  const calls = settings.map((_, at) => `set_config($${2 * at + 1}, $${2 * at + 2}, ${scope === 'transaction'})`);
  return { text: `select ${calls.join(', ')}`, values: settings.flat() };
}
