import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { basename, join } from 'node:path';

type Command = readonly [program: string, ...words: string[]];

const pip = ['.venv/bin/pip', '--quiet', '--disable-pip-version-check'] as const;

/** The pinned releases need modules that later Pythons have dropped, such as `cgi`. All applications share this folder. */
const PYTHON = '../python-3.11';
const conda = ['micromamba', 'create', '--quiet', '--yes', '--override-channels', '--channel', 'conda-forge'] as const;

/** The commands that install each file of pins, in order. */
const installers: Readonly<Record<string, readonly Command[]>> = {
  // The date pins the indirect dependencies, in place of thousands of lines of lock files.
  'package.json': [
    ['npm', 'install', '--before=2026-12-15', '--omit=optional', '--ignore-scripts', '--no-audit', '--loglevel=error'],
  ],
  'requirements.txt': [
    [`${PYTHON}/bin/python`, '-m', 'venv', '.venv'],
    [...pip, 'install', '--no-deps', '--requirement', 'requirements.txt'],
  ],
  'sources.txt': [[...pip, 'download', '--no-deps', '--requirement', 'sources.txt']],
};

/** @param pin such as `wagtail==5.2`, which takes the place of that package's line */
const withPin = (pins: string, pin: string | undefined): string =>
  pin === undefined ? pins : pins.replace(new RegExp(`^${pin.split('==')[0]}==.*`, 'm'), pin);

/** Returns a folder with the installed application and a fresh copy of `source`. Checkouts with equal pins share it. */
export function install(source: string, pin?: string): string {
  const steps = Object.entries(installers)
    .filter(([file]) => existsSync(join(source, file)))
    .map(([file, commands]) => ({ pins: withPin(readFileSync(join(source, file), 'utf8'), pin), commands }));
  const key = createHash('sha256').update(JSON.stringify(steps)).digest('hex').slice(0, 12);
  const cache = process.env.XDG_CACHE_HOME || join(homedir(), '.cache');
  const cwd = join(cache, 'qflow-chaos-public', `${basename(source)}-${key}`);
  // This file comes last, so an interrupted install starts anew.
  const installed = join(cwd, 'installed');

  if (!existsSync(installed)) rmSync(cwd, { recursive: true, force: true });
  cpSync(source, cwd, { recursive: true });
  if (pin !== undefined) writeFileSync(join(cwd, 'requirements.txt'), steps[0]!.pins);
  if (existsSync(installed)) return cwd;

  const run = ([program, ...words]: Command) =>
    execFileSync(program, words, { cwd, stdio: 'inherit', timeout: 900_000 });
  const python = join(cwd, PYTHON);
  if (existsSync(join(source, 'requirements.txt')) && !existsSync(join(python, 'installed'))) {
    run([...conda, '--prefix', python, 'python=3.11']);
    writeFileSync(join(python, 'installed'), '');
  }
  for (const command of steps.flatMap(({ commands }) => commands)) run(command);
  for (const archive of readdirSync(cwd).filter((file) => file.endsWith('.tar.gz'))) run(['tar', '-xf', archive]);
  writeFileSync(installed, '');
  return cwd;
}
