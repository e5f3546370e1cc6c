// Preloaded, it makes the tool take its ways for a system without /proc. A mount would hide /proc from the `ps` of Linux too.
// With BLOCKING_SCANS, it appends a line to that file for each `ps` of all processes that blocks.
const processes = require('node:child_process');
const files = require('node:fs');
const { syncBuiltinESMExports } = require('node:module');

const moved = (path) => (/^\/(proc|sys)\b/.test(path) ? `/hidden${path}` : path);

function hideFrom(owner, name) {
  const original = owner[name];
  owner[name] = (path, ...rest) => original(typeof path === 'string' ? moved(path) : path, ...rest);
}

hideFrom(files, 'existsSync');
for (const name of ['open', 'readFile', 'readdir', 'readlink', 'stat', 'writeFile']) {
  hideFrom(files, `${name}Sync`);
  hideFrom(files.promises, name);
}

const { execFileSync } = processes;
const { BLOCKING_SCANS } = process.env;
processes.execFileSync = (program, words, ...rest) => {
  if (BLOCKING_SCANS && program === 'ps' && words.includes('-A'))
    files.appendFileSync(BLOCKING_SCANS, `${new Error().stack}\n`);
  return execFileSync(program, words, ...rest);
};

// Not darwin, whose flags the `ps` of Linux lacks.
Object.defineProperty(process, 'platform', { value: 'freebsd' });
syncBuiltinESMExports();
