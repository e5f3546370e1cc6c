export { activeWriter, finalFiles, searchFile, unfinishedFile } from './earlier-run.ts';
export { exitCodeUnder, failOnFrom, failsFromUnder } from './fail-on.ts';
export { makeIgnoredDirectory } from './ignored-directory.ts';
export { keepRecords, recordFile } from './keep.ts';
export { deleteRun, keepOf, prune } from './prune.ts';
export { namesIn, readHistory, readResult, recordsFolder, recordsIn, runsCompared, type Strange } from './read.ts';
export { fileWriter, type RunDirectory, runDirectory, shownPath, Unwritten } from './run-directory.ts';
export { newRunId } from './run-id.ts';
export { unwritten } from './unwritten.ts';
