import type { ChildProcess } from 'node:child_process';
import { EventEmitter } from 'node:events';
import { PassThrough } from 'node:stream';
import { expect, test } from 'vitest';
import { nftSession } from './nft-session.ts';

/** Stands for `nft -i`: keeps only which counters its tables have, and refuses what has "bad" in it. */
function fakeNft(): ChildProcess & { readonly heard: readonly string[] } {
  const heard: string[] = [];
  const marks = new Set<string>();
  const [stdin, stdout, stderr] = [new PassThrough(), new PassThrough(), new PassThrough()];
  stdin.setEncoding('utf8').on('data', (text: string) => {
    for (const line of text.split('\n').filter((one) => one !== '')) {
      heard.push(line);
      if (line.startsWith('list')) {
        const counters = [...marks].map((mark) => `\n\tcounter ${mark} {\n\t\tpackets 0 bytes 0\n\t}`).join('');
        // In pieces, as a pipe may bring it.
        stdout.write('table ip marks {');
        setImmediate(() => stdout.write(`${counters}\n}\n`));
      } else if (line.includes('bad')) {
        stderr.write('Error: syntax error, unexpected bad\n');
      } else {
        for (const [, action, mark = ''] of line.matchAll(/(add|delete) counter ip marks (\w+)/g)) {
          action === 'add' ? marks.add(mark) : marks.delete(mark);
        }
      }
    }
  });
  return Object.assign(new EventEmitter(), { pid: 1, stdin, stdout, stderr, heard }) as never;
}

test('says all commands of a change in one line, and hears that they are carried out', async () => {
  const nft = fakeNft();
  const session = await nftSession(nft);
  await Promise.all([session.change(['add one', 'add two']), session.change(['add three'])]);

  expect(nft.heard).toEqual([
    'add table ip marks',
    'add one; add two; add counter ip marks change1',
    'list table ip marks',
    'delete counter ip marks change1',
    'add three; add counter ip marks change2',
    'list table ip marks',
    'delete counter ip marks change2',
  ]);
});

test('tells what nft says against a change, and goes on', async () => {
  const session = await nftSession(fakeNft());

  await expect(session.change(['bad'])).rejects.toThrow('nft refuses: Error: syntax error, unexpected bad');
  await session.change(['good']);
});

test('waits for nobody who has ended', async () => {
  const nft = fakeNft();
  const session = await nftSession(nft);
  nft.stdin!.removeAllListeners('data');
  const changing = session.change(['add one']);
  setImmediate(() => nft.emit('exit', null, 'SIGKILL'));

  await expect(changing).rejects.toThrow('nft has ended');
});
