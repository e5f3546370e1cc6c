/** Under these, turbo runs every task, one at a time, with all variables. @param emptyFolder is removed after the command */
export const turboVariables = (emptyFolder: string) => ({
  // The strict mode would hide the adapter and the URLs of the stores.
  TURBO_ENV_MODE: 'loose',
  TURBO_CONCURRENCY: '1',
  // A cached result would skip the tests, and the result of a worker would later stand for all of them.
  TURBO_CACHE: 'local:,remote:',
  // Older versions know only the folder.
  TURBO_CACHE_DIR: emptyFolder,
  // These would override TURBO_CACHE, or conflict with it.
  TURBO_FORCE: '',
  TURBO_REMOTE_ONLY: '',
  TURBO_REMOTE_CACHE_READ_ONLY: '',
  TURBO_TELEMETRY_DISABLED: '1',
  TURBO_NO_UPDATE_NOTIFIER: '1',
});

const WITH_VALUE = /^--(env-mode|cache|cache-dir)$/;
const SWITCH = /^--(force|no-cache|remote-only|remote-cache-read-only)$/;

/** A flag of the script would win over those variables. The words after `--` belong to the tasks. */
export function withoutTurboFlags(words: readonly string[]): string[] {
  const end = words.includes('--') ? words.indexOf('--') : words.length;
  return words.filter((word, at) => {
    const [flag = ''] = word.split('=');
    const before = words[at - 1] ?? '';
    const isValue = WITH_VALUE.test(before) || (SWITCH.test(before) && /^(true|false)$/.test(word));
    return at >= end || !(WITH_VALUE.test(flag) || SWITCH.test(flag) || isValue);
  });
}
