import { type ProgramFailed, runProgram } from '@qflow/host';

/** Runs a `docker` command that only reads, and resolves with its output. @throws Error in one line */
export async function readDocker(words: readonly string[], directory: string): Promise<string> {
  try {
    return (await runProgram(['docker', ...words], { directory, withinMs: 60_000, variables: process.env })).output;
  } catch (error) {
    const { isMissing, errors, message } = error as ProgramFailed;
    if (isMissing || /not a docker command|unknown (shorthand )?(flag|command)/.test(errors)) {
      throw new Error('there is no "docker compose"; install Docker with its Compose plugin');
    }
    const lines = errors.split('\n').filter((line) => line.trim() !== '' && !line.includes('level=warning'));
    throw new Error(lines.join(' ').slice(0, 500) || `"docker ${words[0]}" failed: ${message}`);
  }
}
