// Every command loads this entry, also `--help`. So it imports no other package of ours.
export { stopEndlessRuns } from './endless-limit.ts';
export { endings, exitCodes } from './exit-codes.ts';
export type { EndingSignal, Io } from './io.ts';
export { suggestion } from './nearest.ts';
export { watchNpmParent } from './npm-parent.ts';
export type { RunFlags } from './run-flags.ts';
export { shellWord } from './shell-word.ts';
export { version } from './version.ts';
export { WrongValue } from './wrong-value.ts';
