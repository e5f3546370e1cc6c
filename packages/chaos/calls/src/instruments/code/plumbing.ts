import type { SourceFrame } from '@qflow/adapters';

const testFolders = /(?:^|\/)(?:tests?|specs?|e2e|__tests__|__mocks__)\//;
const testNames =
  /(?:^|\/)(?:conftest|(?:run)?tests?|test_\w+|\w+_tests?)\.py$|(?:^|[/._-])(?:test|spec)\.[cm]?[jt]sx?$/;

const wrappers = [/\.(?:apply|call)\(\s*this\b/, /[(,]\s*(?:\.\.\.arg(?:ument)?s|\*args, \*\*kw(?:arg)?s?)\)/];
/** A decorator that gives the handler more, as in `view(*args, user=user, **kwargs)`. */
const addsArguments = /[(,]\s*(?:\*args\b|\*\*kw(?:arg)?s?\)|\.\.\.args\b)/;
const ofMiddleware = [/(?<![.\w])next\(\)/, /\b(?:get_response|call_next)\(request\)|\bapp\(scope, /];
const ofClasses = [
  // A decorator of a class gives its wrappers the line of that class.
  /^\s*class \w+/,
  /\bsuper(?:\([^)]*\))?\.\w+(?:<.*>)?\(/,
];

const matchesAny = (patterns: readonly RegExp[], text: string): boolean => patterns.some((one) => one.test(text));

/** @param path from the root of the project, whose own place may be in a folder of tests */
export const isTestFile = (path: string): boolean => testFolders.test(path) || testNames.test(path);

/** Python keeps the script that has started the process at the bottom of each stack. */
export const isLauncher = (file: string): boolean => /(?:^|\/)(?:manage\.py|bin\/[\w-]+)$/.test(file);

/** Whether a line of source only passes on a call that it has got. */
export const isRelay = (text: string): boolean => matchesAny([...wrappers, ...ofMiddleware, ...ofClasses], text);

/** Whether it is the line at which a middleware or a decorator runs the handler. In Python, `next` with an argument is another function. */
export const runsHandler = (text: string, file: string): boolean =>
  matchesAny(ofMiddleware, text) ||
  (matchesAny([...wrappers, addsArguments], text) && !matchesAny(ofClasses, text)) ||
  (!file.endsWith('.py') && /(?<![.\w])next\(/.test(text));

/** Whether the function of Python around this line is a coroutine. @param line counts from 1 */
export function isInCoroutine(source: readonly string[], line: number): boolean {
  const depthOf = (text = ''): number => text.search(/\S/);
  const isHead = (text: string): boolean => /^\s*(async )?def /.test(text) && depthOf(text) < depthOf(source[line - 1]);
  return /^\s*async /.test(source.slice(0, line).findLast(isHead) ?? '');
}

/** Django runs the functions of `connection.execute_wrapper` around every statement, so none of them is the place of one. */
export function withoutExecuteWrappers(frames: readonly SourceFrame[]): readonly SourceFrame[] {
  const depth = frames.findIndex((frame) => frame.function === '_execute_with_wrappers');
  return frames.slice(Math.max(0, depth));
}

/** Whether a statement of the source has a string that begins as SQL does, or sends one through SQLAlchemy's `text`. */
export const spellsSql = (text: string): boolean =>
  /\bexecute\(\s*(?:\w+\.)?text\(|["'`]\s*(?:select\s.*\bfrom|insert\s+into|update\s+\S+\s+set|delete\s+from)\s/i.test(
    text,
  );

/** A function is taken to begin at most so many lines before a call. */
const LONGEST_FUNCTION = 60;

/** The sorts of Python, JavaScript, lodash, Ruby, PHP and Go. A name that only has that word in it, such as `sort_order`, sorts nothing. */
const sorts = /\b(?:sorted|toSorted|sortBy|[aku]?sort)\(|\.sort_by\b|\b(?:sort\.[A-Z]|slices\.Sort)\w*\(/;

/** Whether its function calls a sort before this line. @param line counts from 1 */
export function followsSort(source: readonly string[], line: number): boolean {
  const earlier = source.slice(Math.max(0, line - LONGEST_FUNCTION), line);
  const start = earlier.findLastIndex((text) => /^\s*(export )?(async )?(def|function|func) /.test(text));
  return earlier.slice(start + 1).some((text) => sorts.test(text));
}
