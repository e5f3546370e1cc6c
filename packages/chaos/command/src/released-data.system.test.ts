import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { linearizable, parseHistory } from '@qflow/checkers';
import { resultSchema } from '@qflow/core';
import { readUndoJournal } from '@qflow/host';
import { formats } from '@qflow/report';
import { readConfiguration } from '@qflow/runner';
import { describe, expect, onTestFinished, test } from 'vitest';
import { unless } from '../../../../tests/support/needs.ts';
import { main } from './command.ts';

// Users have files like these, so the archives are never regenerated. Their histories lack most node events, to stay small.

function unpack(release: string) {
  const directory = mkdtempSync(join(tmpdir(), 'qflow-released-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  execFileSync('tar', [
    '-xzf',
    fileURLToPath(new URL(`../released/${release}.tar.gz`, import.meta.url)),
    '-C',
    directory,
  ]);
  const names = readdirSync(directory, { recursive: true, encoding: 'utf8' });
  return {
    directory,
    files(pattern: RegExp) {
      const found = names.filter((name) => pattern.test(name)).map((name) => join(directory, name));
      expect(found).not.toEqual([]);
      return found;
    },
    async command(line: string, state = 'state') {
      let output = '';
      const print = (text: string) => {
        output += text;
      };
      const code = await main(line.split(' '), {
        environment: { XDG_STATE_HOME: join(directory, state) },
        workingDirectory: directory,
        colors: false,
        out: print,
        error: print,
        columns: () => undefined,
        onSignal: () => () => undefined,
      });
      return { code, output };
    },
  };
}

describe.each([
  ['94da338', ['pass'], 1],
  ['e9d4bd4', ['pass', 'fail', 'pass', 'pass'], 2],
])('release %s', (release, verdicts, comparable) => {
  test('its results are listed, compared and rendered in every format', async () => {
    const { command, files } = unpack(release);

    const runs = JSON.parse((await command('history --json')).output);
    const trend = JSON.parse((await command('trend --json')).output);

    expect(runs).toMatchObject(verdicts.map((verdict) => ({ experiments: [{ verdict }] })));
    expect(trend.experiments[0].verdicts).toHaveLength(comparable);
    for (const file of files(/result\.json$/)) {
      const result = resultSchema.parse(JSON.parse(readFileSync(file, 'utf8')));
      for (const format of formats) expect(format.render(result)).not.toEqual([]);
    }
  });

  test('its history is judged as it was', () => {
    for (const file of unpack(release).files(/history\.jsonl$/)) {
      expect(linearizable().check(parseHistory(readFileSync(file, 'utf8'))).verdict).toBe('pass');
    }
  });

  test('its run file is replayed', async () => {
    const { output } = await unpack(release).command('replay results/simulated/nodes/leader-failure/run.json');

    expect(output).toMatch(/^pass: .*fingerprint/ms);
  });

  test('its finished journals are read, and leave nothing to recover', async () => {
    const { command, files } = unpack(release);

    for (const file of files(/^results.*undo\.jsonl$/)) expect(readUndoJournal(file).unreadable).toEqual([]);
    expect(await command('recover --check results')).toMatchObject({ code: 0 });
  });
});

describe('release e9d4bd4', () => {
  test('its configuration is read', () => {
    expect(readConfiguration('chaos.yaml', unpack('e9d4bd4').directory)).toMatchObject({ out: 'results/described' });
  });

  test('a search starts from its corpus', async () => {
    const line = 'explore distributed/everything --corpus corpus.json --for 1ms --seed 1 --jobs 1 --no-shrink';

    expect((await unpack('e9d4bd4').command(line)).output).toContain('64 kept worlds');
  });

  test(
    'the paused node of its killed run is found and ended',
    unless(process.platform === 'linux' ? null : 'needs Linux'),
    async () => {
      const { command, directory, files } = unpack('e9d4bd4');
      const node = spawn('sleep', ['300'], { detached: true, stdio: 'ignore' });
      onTestFinished(() => void node.kill('SIGKILL'));
      const ended = once(node, 'exit');
      node.kill('SIGSTOP');
      for (const file of files(/^unfinished.*\.jsonl?$/)) {
        const filled = readFileSync(file, 'utf8')
          .replaceAll('"{pid}"', String(node.pid))
          .replaceAll('{start}', readFileSync(`/proc/${node.pid}/stat`, 'utf8').split(' ')[21]!)
          .replaceAll('{boot}', readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim())
          .replaceAll('{here}', join(directory, 'unfinished'));
        writeFileSync(file, filled);
      }

      expect(await command('recover --check', 'unfinished/state')).toMatchObject({ code: 5 });
      expect(await command('recover', 'unfinished/state')).toMatchObject({ code: 0 });
      await ended;
      expect(await command('recover --check unfinished')).toMatchObject({ code: 0 });
    },
  );
});
