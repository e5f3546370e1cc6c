import { existsSync } from 'node:fs';
import { basename, delimiter, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { claimsFolderOf, SETTINGS_VARIABLE, type Settings } from '../contract.ts';
import { withHosts } from './hosts.ts';
import { canPreload, type Launch, preloadOption } from './preload.ts';
import { pathWithStandIn, writeStandIn } from './stand-in.ts';
import { turboVariables } from './turbo.ts';

const pathOf = (name: string): string => fileURLToPath(new URL(`../../dist/adapters/${name}`, import.meta.url));

/** Loads the adapters into each Python and Node.js process of a command. @param own its other variables, whose values stay */
export const adapterVariables = (settings: Settings, own: Readonly<Record<string, string | undefined>>) => ({
  [SETTINGS_VARIABLE]: JSON.stringify(withHosts(settings)),
  NODE_OPTIONS: [preloadOption(pathOf('node.cjs')), own.NODE_OPTIONS].filter(Boolean).join(' '),
  PYTHONPATH: [pathOf('python'), own.PYTHONPATH].filter(Boolean).join(delimiter),
  // npm's search for updates would count as a refused call of the application.
  ...((settings.egress?.refuses || settings.egress?.passFile || settings.tests) && {
    npm_config_update_notifier: 'false',
  }),
});

/** The words before a command that keep it from these TCP ports. They fail where Linux has no Landlock for ports. */
export const denyingPorts = (ports: readonly number[]): readonly string[] => [
  ...['python3', '-I', '-S', pathOf('python/deny_ports.py')],
  ports.join(),
];

/** Whether the value of NODE_OPTIONS or PYTHONPATH loads an adapter. A launcher may quote the path in its own way. */
export const hasAdapterOption = (value: string): boolean => /\/adapters\/(node\.cjs|python)/.test(value);

/** Programs that run scripts, and in which no adapter runs. A launcher in Node.js, such as npm, extends PATH by itself. */
const RUNS_SCRIPTS = /^(?:(?:ba|da|z)?sh|env|make|just|task|turbo|pnpm|bun)$|\.sh$/;

/** Keeps the adapter in the scripts that a command of tests starts. It writes into the folder of the claims. */
export function prepareScripts(settings: Settings, executable: string, path: string | undefined) {
  writeStandIn(withHosts(settings), pathOf('node.cjs'));
  return {
    ...(path !== undefined && RUNS_SCRIPTS.test(basename(executable)) && { PATH: pathWithStandIn(settings, path) }),
    ...turboVariables(join(claimsFolderOf(settings), 'turbo')),
  };
}

/** A server gets no adapter that might stop its start. Python skips a folder that it cannot read. */
export function serverVariables(settings: Settings, launch: Launch): Readonly<Record<string, string>> {
  const { environment } = launch;
  if (environment[SETTINGS_VARIABLE] !== undefined) return {};
  const { NODE_OPTIONS, ...others } = adapterVariables(settings, environment);
  return existsSync(pathOf('node.cjs')) && canPreload(launch) ? { NODE_OPTIONS, ...others } : others;
}

/** Each deployment has its own. @param dataDirectory of its first node */
export const stacksFileBeside = (dataDirectory: string): string => join(dirname(dataDirectory), 'stacks.jsonl');
