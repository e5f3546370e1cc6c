// Earlier states of a folder. A container runs this entry too, so it imports only Node.js.
export { entryOf, isBusy } from './entry.ts';
export { WatchedFolder } from './watched-folder.ts';
export { filesOpenForWriting } from './writers.ts';
