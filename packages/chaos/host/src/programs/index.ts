// For child programs that start others. Like the entry `child`, it loads no library and no other package.
export { entryFile } from '../processes/entry-file.ts';
export { causeIn } from '../processes/last-words.ts';
export { socketTable } from '../processes/socket-table.ts';
export { spawnProcess } from '../processes/spawned-process.ts';
export { type Channel, channelTo } from './channel.ts';
export { type Engine, linesOf, OWNER_LABEL, openEngine, ROLE_LABEL, SOCKET_VARIABLE } from './docker-engine.ts';
export { ProgramFailed, runProgram } from './run-program.ts';
