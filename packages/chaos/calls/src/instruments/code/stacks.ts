import { stripVTControlCharacters } from 'node:util';
import type { Frame } from '@qflow/core';

/** A stack trace in a log. */
export interface Stack {
  /** The innermost first. */
  readonly frames: readonly Frame[];
  /** The class of its error, which unlike the message holds no data. */
  readonly error: string | undefined;
}

interface Syntax {
  readonly frame: RegExp;
  /** The name in a frame is that of the function which it calls, as in PHP. */
  readonly namesCallee?: true;
  /** The error then follows the frames. */
  readonly isOutermostFirst?: true;
  /** The lines that may stand between two frames. */
  readonly filler?: RegExp;
}

const LONGEST_LINE = 20_000;
/** Bounds the time that the patterns take on a line of data. */
const LONGEST_FRAME = 600;
const MESSAGE_LINES = 4;

const java = /^\s+at (?:\S+\/)?(?<folder>(?:[\w$]+\.)*)(?<name>[\w$]+\.[\w$<>-]+)\((?<file>\w+\.\w+):(?<line>\d+)\)/;
const go = /^\t(?<file>\S+\.go):(?<line>\d+)/;

const syntaxes: readonly Syntax[] = [
  { frame: java, filler: /^\s+(at |\.\.\. )/ },
  {
    frame: /^\s+at (?:async )?(?:(?<name>[^(]+?)(?: \[as \S+\])? \()?(?<file>\S.*?):(?<line>\d+):\d+\)?(?: \{|,)?$/,
    filler: /^\s+at /,
  },
  {
    frame: /^[\s|]+File "(?<file>[^"]+)", line (?<line>\d+), in (?<name>\S+)/,
    isOutermostFirst: true,
    filler: /^\s(?!\s*\| \S)/,
  },
  { frame: /(?:^|\s)(?<file>(?:\S+ \([\d.]+\) )?[^\s:]+):(?<line>\d+):in [`'](?:.* in )?(?<name>[^']+)'/ },
  { frame: go, filler: /^\S+(\(.*\))?$/ },
  { frame: /#\d+ (?:(?<file>\S.*?)\((?<line>\d+)\)|\[internal function\]): (?<name>[^(]+)\(/, namesCallee: true },
];

const errorClass = /\b(?:[A-Z]\w*)?(?:Error|Exception)\b|^(?:\w+::)+\w+(?= \()|\bpanic\b/;
const thrownInPhp = / (?:in|at) (?<file>\/\S+\.php):(?<line>\d+)\)?$/;
/** WordPress lists the callers of a failed query by name, the outermost first. */
const madeBy = / made by (require.*)$/;

/** The stack traces of Node.js, Python, Ruby, Java, Go and PHP, also within lines of JSON. */
export function stacksIn(log: readonly string[]): readonly Stack[] {
  const lines = log.flatMap(unfolded).map((line) => stripVTControlCharacters(line.slice(-LONGEST_LINE)).trimEnd());
  const stacks: Stack[] = [];
  // A cause lies nearer to the call than the error that wraps it, so it goes before that one.
  let wrapperAt = 0;
  for (let at = 0; at < lines.length; at++) {
    const callers = madeBy.exec(lines[at]!)?.[1]?.split(', ');
    if (callers) stacks.push({ frames: callers.reverse().map((name) => ({ function: name })), error: undefined });
    const syntax = syntaxes.find(({ frame }) => matches(frame, lines[at]));
    if (syntax === undefined) continue;
    const start = at;
    while (matches(syntax.frame, lines[at + 1]) || matches(syntax.filler, lines[at + 1])) at += 1;
    if (!/^\s*(Caused by|\[cause\]): /.test(lines[start - 1] ?? '')) wrapperAt = stacks.length;
    stacks.splice(wrapperAt, 0, stackOf(syntax, lines, start, at + 1));
  }
  return stacks;
}

const matches = (pattern: RegExp | undefined, line: string | undefined): boolean =>
  line !== undefined && line.length <= LONGEST_FRAME && pattern?.test(line) === true;

function unfolded(line: string): readonly string[] {
  const textsIn = (value: unknown): readonly string[] =>
    typeof value === 'string' ? value.split('\n') : Object.values(value ?? {}).flatMap(textsIn);
  try {
    return line.startsWith('{') ? textsIn(JSON.parse(line)) : [line];
  } catch {
    return [line];
  }
}

function stackOf(syntax: Syntax, lines: readonly string[], start: number, end: number): Stack {
  const above = lines.slice(Math.max(0, start - MESSAGE_LINES), start).reverse();
  const frames = lines.slice(start, end).flatMap((text, place) => {
    const groups = syntax.frame.exec(text)?.groups;
    if (groups === undefined) return [];
    // Go names the function in the line above its file.
    const ofGo = syntax.frame === go && lines[start + place - 1]?.replace(/\([^()]*\)$/, '').replace(/^.*\//, '');
    return frameOf({ ...groups, ...(ofGo && { name: ofGo }) });
  });
  const message = syntax.isOutermostFirst ? lines.slice(end, end + 1) : above;
  const error = message.map((line) => errorClass.exec(line)?.[0]).find(Boolean);
  if (!syntax.namesCallee) return { frames: syntax.isOutermostFirst ? frames.reverse() : frames, error };
  const thrown = frameOf(above.map((line) => thrownInPhp.exec(line)?.groups).find(Boolean) ?? {});
  const shifted = [thrown, ...frames].map(({ file, line }, place) => ({
    function: frames[place]?.function,
    file,
    line,
  }));
  return { frames: shifted.filter(({ file }) => file !== undefined), error };
}

const frameOf = ({ name, folder = '', file, line }: Readonly<Record<string, string | undefined>>): Frame => ({
  function: name?.includes('<anonymous>') ? undefined : name?.replace(/^Object\./, ''),
  file: file && `${folder.replaceAll('.', '/')}${file.replace(/^file:\/\//, '')}`,
  line: Number(line) || undefined,
});
