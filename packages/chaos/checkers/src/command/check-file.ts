import { cycleGraph } from '../evidence/cycle-graph.ts';
import { timeLine } from '../evidence/time-line.ts';
import type { Note } from '../history/history.ts';
import { MalformedHistory } from '../history/malformed.ts';
import { inconclusive, type Verdict } from '../verdict.ts';
import type { CheckArguments } from './arguments.ts';
import { checkerOf } from './checkers.ts';
import { judge } from './judge.ts';
import { memoryWatch } from './memory.ts';
import { readHistory } from './read.ts';

export interface FileVerdict {
  readonly file: string;
  readonly outcome: Verdict['verdict'] | 'refused';
  /** Why a file could not be judged. */
  readonly problem?: string;
  readonly verdict?: Verdict;
  /** What was assumed or left out to judge it. */
  readonly notes?: readonly Note[];
  /** An SVG of a fail. */
  readonly picture?: string;
}

/** How long a check is silent before it says that it is still at work. */
const TIMEOUT_MS = 5_000;

/** How those who wait for a verdict are kept informed. */
export interface Waiting {
  nowMs(): number;
  say(text: string): void;
}

const AT_ONCE: Waiting = { nowMs: () => performance.now(), say: (text) => void process.stderr.write(text) };

/** Reads a history and judges it. A file that cannot be read or that contradicts itself is refused, not judged. */
export async function checkFile(file: string, args: CheckArguments, waiting: Waiting = AT_ONCE): Promise<FileVerdict> {
  const nowMs = withProgress(file, waiting);
  try {
    const { model, level, nullRead, refusedCas, initial, timeoutMs, isKeyed, leaveOut } = args;
    const sinceMs = nowMs();
    const isMemoryShort = memoryWatch();
    const history = await readHistory(file, () => {
      if (isMemoryShort()) throw new TooMuch('reading needs more memory than there is');
      if (nowMs() - sinceMs > timeoutMs) {
        throw new TooMuch(`reading took longer than ${timeoutMs} ms`);
      }
    });
    const budget = { timeMs: timeoutMs, sinceMs, nowMs, isMemoryShort };
    const options = { level, nullRead, refusedCas, budget, ...(initial === undefined ? {} : { initial }) };
    const understanding = {
      ...(isKeyed === undefined ? {} : { isKeyed }),
      ...(leaveOut === undefined ? {} : { leaveOut }),
    };
    const { verdict, notes } = judge(history, model, understanding, (judged) => checkerOf(model, options, judged));
    const outcome = { file, outcome: verdict.verdict, verdict, ...(notes.length === 0 ? {} : { notes }) };
    return verdict.verdict === 'fail' ? { ...outcome, picture: cycleGraph(verdict) ?? timeLine(verdict) } : outcome;
  } catch (problem) {
    // JavaScript refuses a text, a list or a table that would be too long: the next file may be shorter.
    if (problem instanceof TooMuch || problem instanceof RangeError) {
      const verdict = inconclusive(problem instanceof TooMuch ? problem.message : `too large: ${problem.message}`);
      return { file, outcome: verdict.verdict, verdict };
    }
    const message = reasonOf(problem);
    if (message === undefined) throw problem;
    return { file, outcome: 'refused', problem: message };
  }
}

/** Reading alone took more time or memory than it may. */
class TooMuch extends Error {}

/** The clock that the check asks now and then, and that tells those who wait that it does. */
function withProgress(file: string, { nowMs, say }: Waiting): () => number {
  let saidMs = nowMs();
  const beganMs = saidMs;
  return () => {
    const ms = nowMs();
    if (ms - saidMs > TIMEOUT_MS) {
      saidMs = ms;
      say(`${file}: still at work after ${Math.round((ms - beganMs) / 1000)} s\n`);
    }
    return ms;
  };
}

/** In words, what is wrong with a file; undefined for a mistake of our own. */
function reasonOf(problem: unknown): string | undefined {
  if (problem instanceof MalformedHistory) return problem.message;
  if (problem instanceof Error && 'code' in problem && typeof problem.code === 'string') {
    const { code } = problem;
    if (code === 'ENOENT') return 'there is no such file';
    if (code.startsWith('Z_')) return `broken gzip: ${problem.message}`;
    if (/^E[A-Z]+$/.test(code)) return `cannot be read: ${problem.message}`;
  }
  return undefined;
}
