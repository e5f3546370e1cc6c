import { execFile } from 'node:child_process';

/** Runs a `docker` command that only reads, and resolves with its output. @throws Error in one line */
export function readDocker(words: readonly string[], directory: string): Promise<string> {
  return new Promise((resolve, reject) => {
    execFile('docker', words, { cwd: directory, timeout: 60_000, maxBuffer: 64e6 }, (error, output, errors) => {
      if (error === null) return resolve(output);
      const isMissing =
        error.code === 'ENOENT' || /not a docker command|unknown (shorthand )?(flag|command)/.test(errors);
      const cause = errors
        .split('\n')
        .filter((line) => line.trim() !== '' && !line.includes('level=warning'))
        .join(' ');
      const missing = 'there is no "docker compose"; install Docker with its Compose plugin';
      reject(new Error(isMissing ? missing : cause.slice(0, 500) || `"docker ${words[0]}" did not respond`));
    });
  });
}
