export interface Entry {
  readonly kind: 'file' | 'folder' | 'link';
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  /** The digest of a file, or the target of a link. */
  readonly content: string;
  readonly bytes: number;
}

export const entryOf = (text: string | undefined): Entry | undefined =>
  text === undefined ? undefined : JSON.parse(text);

/**
 * Whether a file belongs to one that a process keeps open, as the parts of an index do.
 * @param busy folders, with a last slash, and files of the root, which stand for their journals too
 */
export const isBusy = (path: string, busy: Iterable<string>): boolean =>
  [...busy].some(
    (one) => path.startsWith(one) && (one.endsWith('/') ? /^[^/]*$/ : /^([-.][^/]*)?$/).test(path.slice(one.length)),
  );
