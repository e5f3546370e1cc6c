import { main } from '../../packages/chaos/command/src/command.ts';
import { code, page } from './markdown.ts';

async function helpOf(...words: readonly string[]): Promise<string> {
  let text = '';
  const out = (part: string): void => {
    text += part;
  };
  const quiet = { environment: {}, workingDirectory: '.', colors: false, onSignal: () => () => undefined };
  await main([...words, '--help'], { ...quiet, columns: () => 120, out, error: out });
  return text;
}

/** A flag with its description, which may go on in further lines. */
const flagEntry = /^ {2}(--[\w-]+).*\n(?: {4,}.*\n)*/gm;
const unwrapped = (entry: string): string => entry.replaceAll(/\s+/g, ' ');

/** The help of a command, in which the flags that `run` describes alike are only named. */
function section(name: string, help: string, ofRun: readonly string[]): readonly string[] {
  const shared: string[] = [];
  const own = help.replaceAll(flagEntry, (entry, flag: string) => {
    if (['--help', '--version'].includes(flag)) return '';
    if (name === 'run' || !ofRun.includes(unwrapped(entry))) return entry;
    shared.push(code(flag));
    return '';
  });
  return [
    `## ${name}`,
    ['```text', own.replace(/Options:\s*$/, '').trimEnd(), '```'].join('\n'),
    ...(shared.length === 0 ? [] : [`As for [\`run\`](#run): ${shared.join(', ')}.`]),
  ];
}

export async function cliPage(): Promise<string> {
  const names = [...(await helpOf()).matchAll(/^ {2}([a-z]+) \[options\]/gm)].map(([, name = '']) => name);
  const ofRun = [...(await helpOf('run')).matchAll(flagEntry)].map(([entry]) => unwrapped(entry));
  const parts = await Promise.all(names.map(async (name) => section(name, await helpOf(name), ofRun)));
  return page(
    '# The command line',
    'This page is printed from `--help`, which every command takes, as it does `--version`. [Exit codes](exit-codes.md) have their own page.',
    names.map((name) => `[${code(name)}](#${name})`).join(', '),
    ...parts.flat(),
  );
}
