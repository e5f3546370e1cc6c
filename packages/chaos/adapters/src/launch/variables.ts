import { existsSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { SETTINGS_VARIABLE, type Settings } from '../contract.ts';
import { canPreload, type Launch, preloadOption } from './preload.ts';

const pathOf = (name: string): string => fileURLToPath(new URL(`../../dist/adapters/${name}`, import.meta.url));

/** Loads the adapters into each Python and Node.js process of a command. @param own its other variables, whose values stay */
export const adapterVariables = (settings: Settings, own: Readonly<Record<string, string | undefined>>) => ({
  [SETTINGS_VARIABLE]: JSON.stringify(settings),
  NODE_OPTIONS: [preloadOption(pathOf('node.cjs')), own.NODE_OPTIONS].filter(Boolean).join(' '),
  PYTHONPATH: [pathOf('python'), own.PYTHONPATH].filter(Boolean).join(delimiter),
  // npm's search for updates would count as a refused call of the application.
  ...(settings.egress?.refuses && { npm_config_update_notifier: 'false' }),
});

/** A server gets no adapter that might stop its start. Python skips a folder that it cannot read. */
export function serverVariables(settings: Settings, launch: Launch): Readonly<Record<string, string>> {
  const { environment } = launch;
  if (environment[SETTINGS_VARIABLE] !== undefined) return {};
  const { NODE_OPTIONS, ...others } = adapterVariables(settings, environment);
  return existsSync(pathOf('node.cjs')) && canPreload(launch) ? { NODE_OPTIONS, ...others } : others;
}

/** Each deployment has its own. @param dataDirectory of its first node */
export const stacksFileBeside = (dataDirectory: string): string => join(dirname(dataDirectory), 'stacks.jsonl');
