import { delimiter } from 'node:path';
import { fileURLToPath } from 'node:url';
import { SETTINGS_VARIABLE, type Settings } from '../contract.ts';

const pathOf = (name: string): string => fileURLToPath(new URL(`../../dist/adapters/${name}`, import.meta.url));

/** Loads the adapters into each Python and Node.js process of a command. @param own its other variables, whose values stay */
export const adapterVariables = (settings: Settings, own: Readonly<Record<string, string | undefined>>) => ({
  [SETTINGS_VARIABLE]: JSON.stringify(settings),
  NODE_OPTIONS: [`--require ${JSON.stringify(pathOf('node.cjs'))}`, own.NODE_OPTIONS].filter(Boolean).join(' '),
  PYTHONPATH: [pathOf('python'), own.PYTHONPATH].filter(Boolean).join(delimiter),
});
