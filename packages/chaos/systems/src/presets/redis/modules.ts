/** Below the prefix of the server: where Redis 8, Redis Stack and Valkey's bundle keep the modules that their images load. */
const FOLDERS = ['"$prefix"/lib/redis/modules', '"$prefix"/lib/valkey', '/opt/redis-stack/lib'];

/** Redis Stack has one more, which starts only with a plugin as its argument. */
const LOADING = `prefix=$(dirname "$(command -v "$0")")/..
loaded=
for module in ${FOLDERS.map((folder) => `${folder}/*.so`).join(' ')}; do
  case "$loaded redisgears.so libredisgears_v8_plugin.so " in *" \${module##*/} "*) continue ;; esac
  [ -f "$module" ] || continue
  loaded="$loaded \${module##*/}"
  set -- "$@" --loadmodule "$module"
done
exec "$0" "$@"`;

/** The arguments of a shell that starts this server with the modules that have come with it. */
export const withModules = (server: string, words: readonly string[]): readonly string[] => [
  '-c',
  LOADING,
  server,
  ...words,
];
