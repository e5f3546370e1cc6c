import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { constants, tmpdir } from 'node:os';
import { join, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Misuse } from '@qflow/core';
import { coverageOptions } from '@qflow/host';
import type { Io } from '@qflow/runner/terminal';
import type { Lines } from '@qflow/search';
import { isLibrary, printedCoverage, readCoverage, rootOf } from '@qflow/search';

const wholeFlag = '--all';

/** Nodes are killed, and then write nothing: so they write now and then what they ran. */
const tellNowAndThen = `import { takeCoverage } from 'node:v8';
let pauseMs = 250;
const tell = () => {
  takeCoverage();
  pauseMs = Math.min(2 * pauseMs, 8000);
  setTimeout(tell, pauseMs).unref();
};
setTimeout(tell, pauseMs).unref();`;

/**
 * Runs `run` with the same words in a process of its own, of which V8 counts what runs, as it does of all that it starts.
 * Then it says what of the system under test never did. Resolves with the exit code of the run.
 */
export async function coverage(words: readonly string[], io: Io): Promise<number> {
  if (io.threadProgram === undefined) throw new Misuse('coverage', 'coverage needs a process of its own');
  const program = fileURLToPath(io.threadProgram);
  const directory = mkdtempSync(join(tmpdir(), 'qflow-coverage-'));
  try {
    const run = spawn(process.execPath, [program, 'run', ...words.filter((word) => word !== wholeFlag)], {
      cwd: io.workingDirectory,
      env: {
        ...io.environment,
        NODE_V8_COVERAGE: directory,
        [coverageOptions]: `--import=data:text/javascript,${encodeURIComponent(tellNowAndThen)}`,
      },
      stdio: 'inherit',
    });
    const stopListening = io.onSignal((signal) => void run.kill(signal));
    const [code, signal] = (await once(run, 'exit')) as [number | null, NodeJS.Signals | null];
    stopListening();
    const exitCode = code ?? 128 + constants.signals[signal!];
    if (exitCode === 2) return exitCode;

    const lines = linesOfSystem(directory, rootOf(program));
    io.out(
      lines.size === 0
        ? '\nNothing is known of what ran: only programs of Node.js tell. Of Qflow only a checkout tells, with --env simulation.\n'
        : printedCoverage(lines, io.workingDirectory, words.includes(wholeFlag)),
    );
    return exitCode;
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Of the user's own system, or else of Qflow: the framework has that with it always. */
function linesOfSystem(directory: string, root: string): Lines {
  const framework = ['packages', 'dist', 'bench'].map((folder) => join(root, folder) + sep);
  const own = readCoverage(directory, (path) => !isLibrary(path) && !framework.some((one) => path.startsWith(one)));
  if (own.size > 0) return own;
  const qflow = join(root, 'packages', 'qflow') + sep;
  // A bundle has no lines that anybody would know.
  return readCoverage(directory, (path) => path.startsWith(qflow) && !path.includes(`${sep}bundle${sep}`));
}
