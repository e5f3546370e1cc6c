import type { ChildProcess } from 'node:child_process';
import { serialQueue } from '@qflow/host/child';

/** One `nft -i` that is told what to do, line by line: a change takes less than a millisecond, without a program's start. */
export interface NftSession {
  readonly pid: number;
  /** Carries out all of these commands, or none. @throws Error with what nft says against them */
  change(commands: readonly string[]): Promise<void>;
  /** What nft answers to a command that only lists. */
  list(command: string): Promise<string>;
}

/** A table without a chain, whose one counter tells which change was the last to be carried out. */
const marks = 'table ip marks';

/** @param child `nft -i`, with pipes on its standard input, output and error */
export async function nftSession(child: ChildProcess): Promise<NftSession> {
  let said = '';
  let complaints = '';
  let hasEnded = false;
  let turn: (() => void) | null = null;
  const wake = (): void => turn?.();
  child.stdout!.setEncoding('utf8').on('data', (text: string) => {
    said += text;
    wake();
  });
  child.stderr!.setEncoding('utf8').on('data', (text: string) => {
    complaints += text;
  });
  child.stdin!.on('error', () => undefined);
  child.once('exit', () => {
    hasEnded = true;
    wake();
  });
  /** One at a time: answers carry no number. */
  const inTurn = serialQueue();

  /** What it says up to the listing of this table, which begins and ends its answer. */
  async function answerTo(line: string, heading: string): Promise<string> {
    said = '';
    child.stdin!.write(`${line}\n`);
    // An answer is whole when its first brace is closed, at the start of a line.
    while (!said.includes('\n}\n')) {
      if (hasEnded) {
        throw new Error(`nft has ended: ${oneLine(complaints)}`);
      }
      await new Promise<void>((resolve) => {
        turn = resolve;
      });
    }
    turn = null;
    if (!said.startsWith(heading)) {
      throw new Error(`nft answers "${oneLine(said.slice(0, 80))}" to "${line}"`);
    }
    return said;
  }

  let changes = 0;
  const session: NftSession = {
    pid: child.pid!,
    change: (commands) =>
      inTurn(async () => {
        changes += 1;
        complaints = '';
        // The mark is part of the change: it is there only if all of the change is.
        const line = [...commands, `add counter ip marks change${changes}`].join('; ');
        child.stdin!.write(`${line}\n`);
        const answer = await answerTo(`list ${marks}`, marks);
        if (!answer.includes(`counter change${changes} `)) {
          await new Promise((resolve) => setTimeout(resolve, 5));
          throw new Error(`nft refuses: ${oneLine(complaints).slice(0, 300)}`);
        }
        // Not waited for: what comes next is carried out after it.
        child.stdin!.write(`delete counter ip marks change${changes}\n`);
      }),
    list: (command) => inTurn(() => answerTo(`list ${command}`, '')),
  };
  child.stdin!.write(`add ${marks}\n`);
  return session;
}

const oneLine = (text: string): string => text.trim().replace(/\s*\n\s*/g, '; ');
