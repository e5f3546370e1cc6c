// A script may replace NODE_OPTIONS, or drop all variables but PATH. So PATH leads to a stand-in for `node`, which puts the adapter back.
import { mkdirSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { claimsFolderOf, SETTINGS_VARIABLE, type Settings } from '../contract.ts';
import { preloadOption } from './preload.ts';

const folderOf = (settings: Settings): string => join(claimsFolderOf(settings), 'bin');

const quoted = (text: string): string => `'${text.replace(/'/g, `'\\''`)}'`;

/** The stand-in leaves PATH before it starts the next `node`, since the shim of a version manager would call it back. */
const scriptOf = (settings: Settings, adapterFile: string): string => `#!/bin/sh
own=${quoted(folderOf(settings))}
preload=${quoted(preloadOption(adapterFile))}
case $NODE_OPTIONS in *"$preload"*) ;; *) export NODE_OPTIONS="$preload $NODE_OPTIONS" ;; esac
[ -n "$${SETTINGS_VARIABLE}" ] || export ${SETTINGS_VARIABLE}=${quoted(JSON.stringify(settings))}
set -f
IFS=:
others=
for folder in $PATH; do [ "$folder" = "$own" ] || others=$others:$folder; done
PATH=\${others#:}
exec node "$@"
`;

export function writeStandIn(settings: Settings, adapterFile: string): void {
  mkdirSync(folderOf(settings), { recursive: true });
  writeFileSync(join(folderOf(settings), 'node'), scriptOf(settings, adapterFile), { mode: 0o700 });
}

export const pathWithStandIn = (settings: Settings, path: string): string => folderOf(settings) + delimiter + path;
