import { lchownSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

interface Reach {
  /** The program that the command starts in the end. */
  readonly program?: string;
  /** The variable that names its data. It then gets there through an open descriptor, whatever the modes of the folders above. */
  readonly dataVariable?: 'PGDATA';
}

/**
 * The arguments for /bin/sh that run a program which refuses root. The choice is made at each start, since an environment may put the
 * node in a user namespace. Real root becomes nobody. Where that user does not exist, or cannot reach the program or its data, a user
 * namespace hides uid 0.
 */
export function withoutRoot(
  command: readonly string[],
  data: string,
  { program = command[0]!, dataVariable }: Reach = {},
): readonly string[] {
  const script = `data=$1; shift
[ "$(id -u)" = 0 ] || exec "$@"
nobody='setpriv --reuid=65534 --regid=65534 --clear-groups'
reaches='test -x "$(command -v "$0")"${dataVariable === undefined ? ' && test -d "$1"' : ''}'
if $nobody sh -c "$reaches" "$0" "$data" 2>/dev/null && chown -hR 65534:65534 "$data"; then
  ${dataVariable === undefined ? '' : `exec 9<"$data"; export ${dataVariable}=/proc/self/fd/9`}
  exec $nobody "$@"
fi
hidden='unshare --map-user=65534 --map-group=65534 --ipc'
$hidden true && exec $hidden "$@"
echo "$0 refuses root, and neither setpriv nor unshare could change the user; run as another user" >&2
exit 1`;
  return ['-c', script, program, data, ...command];
}

/** Takes files back from nobody, whose files the root of a user namespace cannot read. */
export const reclaim = (data: string): void => handOver(data, 0);

/** Only root gives files to another user. */
export function handOver(data: string, id: number): void {
  if (process.getuid?.() !== 0) return;
  for (const path of ['', ...readdirSync(data, { recursive: true, encoding: 'utf8' })])
    lchownSync(join(data, path), id, id);
}
