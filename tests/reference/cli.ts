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

/** The help of a command, which only names the flags that an earlier command describes alike. */
function section(name: string, help: string, homeOf: (entry: string) => string): readonly string[] {
  const shared = new Map<string, readonly string[]>();
  const own = help.replaceAll(flagEntry, (entry, flag: string) => {
    if (['--help', '--version'].includes(flag)) return '';
    const home = homeOf(entry);
    if (home === name) return entry;
    shared.set(home, [...(shared.get(home) ?? []), code(flag)]);
    return '';
  });
  return [
    `## ${name}`,
    ['```text', own.replace(/\n[A-Z].*:\s*$/, '').trimEnd(), '```'].join('\n'),
    ...[...shared].map(([home, flags]) => `As for [${code(home)}](#${home}): ${flags.join(', ')}.`),
  ];
}

export async function cliPage(): Promise<string> {
  const names = [...(await helpOf()).matchAll(/^ {2}([a-z]+) \[options\]/gm)].map(([, name = '']) => name);
  const helps = await Promise.all(names.map((name) => helpOf(name)));
  const entries = helps.map((help) => (help.match(flagEntry) ?? []).map(unwrapped));
  const homeOf = (entry: string): string => names[entries.findIndex((own) => own.includes(unwrapped(entry)))]!;
  const parts = names.map((name, at) => section(name, helps[at]!, homeOf));
  return page(
    '# The command line',
    'This page is printed from `--help`, which every command takes, as it does `--version`. See also [the exit codes](../suites.md#exit-codes).',
    names.map((name) => `[${code(name)}](#${name})`).join(', '),
    ...parts.flat(),
  );
}
