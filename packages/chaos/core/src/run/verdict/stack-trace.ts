const MOST_FRAMES = 5;
const MOST_CAUSES = 2;
/** A message of several lines may stand between an error and its first frame. */
const MESSAGE_LINES = 6;

const pythonStart = /Traceback \(most recent call last\):/;
const pythonFrame = /^[\s|]+File "/;
const goStart = /^(panic|fatal error): /;
/** Node.js, Java and .NET. */
const frame = /^\s+at \S/;
const headline = /^\S.*(Error|Exception)\b|^(Error|Exception)\b/;
/** Sequelize keeps the error of its driver as `parent`. */
const cause = /^\s*(Caused by: |\[cause\]: |Emitted 'error' event|\w*Error\b.*: |parent: \w*[eE]rror: )/;
const unhandled = /Unhandled 'error' event/;
/** Node.js prints an uncaught value between a pointer into the source and its own version. */
const nodePointer = /^\s*\^+\s*$/;
const nodeEnd = /^Node\.js v[\d.]+$/;

/** With a colon and a space behind it, the word is part of a message, as in the errors of PostgreSQL. */
const level = /\b(DEBUG|INFO|WARN|WARNING|ERROR|CRITICAL|FATAL)\b(?!: )/;
/** A stack with more lines below it is of an error that the process survived. */
export const MOST_LINES_BELOW = 40;

/** Lines of a log, by their places in it. */
export interface Stack {
  /** The line that names the error. */
  readonly error: number;
  /** That line, and the frames next to it. */
  readonly places: readonly number[];
  /** The log itself shows that nothing handled the error. */
  readonly isCertain?: boolean;
}

/** The stack trace that ended a process: the one that it logged as fatal, since more may follow in the shutdown, or else the last. */
export function fatalStackIn(lines: readonly string[]): Stack | undefined {
  const levels = lines.map((line) => (isIndented(line) ? undefined : level.exec(line)?.[1]));
  const fatal = levels.findLastIndex((word) => word === 'CRITICAL' || word === 'FATAL');
  const next = levels.findIndex((word, place) => place > fatal && word !== undefined);
  const logged = fatal < 0 ? undefined : lastStackIn(next < 0 ? lines : lines.slice(0, next));
  if (logged !== undefined && logged.error >= fatal)
    return { ...logged, places: [...new Set([fatal, ...logged.places])], isCertain: true };
  const last = lastStackIn(lines);
  const below = lines.slice(last?.places.at(-1)).filter((line) => /^\S/.test(line));
  return below.length > MOST_LINES_BELOW ? undefined : last;
}

function lastStackIn(lines: readonly string[]): Stack | undefined {
  const forms = [
    [pythonStart, ofPython],
    [goStart, ofGo],
    [frame, ofFrames],
    [nodeEnd, ofNode],
  ] as const;
  const [last] = forms
    .map(([mark, read]) => ({ place: lines.findLastIndex((line) => mark.test(line)), read }))
    .sort((one, other) => other.place - one.place);
  return last!.place < 0 ? undefined : last!.read(lines, last!.place);
}

const isIndented = (line = ''): boolean => /^\s/.test(line);
const placesOf = (from: number, to: number): number[] => Array.from({ length: to - from }, (_, step) => from + step);

/** The innermost frames come last, each with its source line, and then the exception. */
function ofPython(lines: readonly string[], start: number): Stack {
  let end = start + 1;
  while (isIndented(lines[end])) end++;
  const body = placesOf(start + 1, end).filter((place) => /\w/.test(lines[place]!));
  const first = body.filter((place) => pythonFrame.test(lines[place]!)).at(-MOST_FRAMES) ?? start;
  const error = end < lines.length ? end : start;
  return { error, places: [...new Set([start, ...body.filter((place) => place >= first), error])] };
}

/** The first goroutine is the one that panicked. A frame has two lines. */
function ofGo(lines: readonly string[], start: number): Stack {
  const routine = lines.findIndex((line, place) => place > start && /^goroutine \d+ /.test(line));
  if (routine < 0) return { error: start, places: [start] };
  let end = routine + 1;
  while (end < routine + 2 * MOST_FRAMES && lines[end] !== '' && isIndented(lines[end + 1])) end += 2;
  return { error: start, places: [start, ...placesOf(routine, end)], isCertain: true };
}

/** A thrown text or plain object has no frames, so the last frames may be those of a handled error. */
function ofNode(lines: readonly string[], end: number): Stack | undefined {
  const above = lines.slice(0, end);
  const pointer = above.findLastIndex((line) => nodePointer.test(line));
  const lastFrame = above.findLastIndex((line) => frame.test(line));
  if (lastFrame > pointer) return { ...ofFrames(lines, lastFrame), isCertain: true };
  const places = placesOf(pointer + 1, end).filter((place) => /\w/.test(lines[place]!));
  if (pointer < 0 || places.length === 0) return undefined;
  return { error: places[0]!, places: places.slice(0, MESSAGE_LINES), isCertain: true };
}

/** The error comes first, then its frames, then its causes with theirs. */
function ofFrames(lines: readonly string[], lastFrame: number): Stack {
  const continues = (line = ''): boolean => isIndented(line) || /^(Caused by: |Emitted 'error' event)/.test(line);
  let top = lastFrame;
  while (top > 0 && continues(lines[top])) top--;
  // A headline above this border is that of an earlier error, or a line of the source.
  const border = lines.slice(0, top).findLastIndex((line) => frame.test(line) || nodePointer.test(line));
  const start =
    placesOf(Math.max(border + 1, top - MESSAGE_LINES), top + 1).findLast((at) => headline.test(lines[at]!)) ?? top;
  const thrown = placesOf(Math.max(0, start - MESSAGE_LINES), start).filter((at) => unhandled.test(lines[at]!));

  const sections = [[start]];
  for (const place of placesOf(start + 1, lastFrame + 1)) {
    const section = sections.at(-1)!;
    if (frame.test(lines[place]!)) {
      // Frames that stand deeper are of an error among the properties that Node.js prints.
      const isOwn = lines[place]!.search(/\S/) === lines[section[1] ?? place]!.search(/\S/);
      if (isOwn && section.length <= MOST_FRAMES) section.push(place);
    } else if (cause.test(lines[place]!)) sections.push([place]);
  }
  return { error: start, places: [...thrown, ...sections[0]!, ...sections.slice(1).slice(-MOST_CAUSES).flat()] };
}
