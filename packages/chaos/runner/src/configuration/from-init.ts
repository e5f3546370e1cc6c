/** `init` lists these under `experiments`. They follow from the description, so some may be empty for an application. */
export const applicationSuites: readonly string[] = ['app', 'startup', 'races', 'races/start', 'calls'];

/** Begins the comment that `init` writes above a guess. */
export const MARK = 'TODO(init):';

/** Each mark as `FILE:LINE: comment`. */
export const marksIn = (file: string, text: string): readonly string[] =>
  text
    .split('\n')
    .map((line) => line.trim())
    .flatMap((line, index) => (line.startsWith(`# ${MARK}`) ? `${file}:${index + 1}: ${line.slice(2)}` : []));
