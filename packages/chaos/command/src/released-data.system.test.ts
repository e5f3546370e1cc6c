import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  chmodSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gunzipSync } from 'node:zlib';
import { linearizable, parseHistory } from '@qflow/checkers';
import { resultSchema } from '@qflow/core';
import { readUndoJournal } from '@qflow/host';
import { formats } from '@qflow/report';
import { readConfiguration } from '@qflow/runner';
import { describe, expect, onTestFinished, test } from 'vitest';
import { withPostgres } from '../../../../tests/calls/run.ts';
import { owned, patiently } from '../../../../tests/production/servers.ts';
import { unless } from '../../../../tests/support/needs.ts';
import { runSeed } from '../../../../tests/support/seeds.ts';
import { bundledCommand } from '../../../../tests/workspaces.ts';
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
        environment: { ...runSeed, PATH: process.env.PATH, XDG_STATE_HOME: join(directory, state) },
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

/** All that a result up to 0.7.0 has stored, with its summary in today's form. */
function migrated(stored: { readonly summary: Record<string, unknown> }): object {
  const { mttr, mtbf, availability, resilientBehaviors, failurePoints, ...counts } = stored.summary;
  const summary = {
    ...counts,
    resilientBehaviors: expect.toSatisfy((list) => list.length === resilientBehaviors),
    failurePoints: expect.toSatisfy((list) => list.length === failurePoints),
    metrics: { mttr, mtbf, availability },
  };
  return { ...stored, summary };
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
      const stored = JSON.parse(readFileSync(file, 'utf8'));
      const result = resultSchema.parse(stored);
      expect(result).toMatchObject(migrated(stored));
      expect(result.summary.mttr).toBe(stored.summary.mttr.value);
      expect(result.summary.availability).toBeCloseTo(100 * stored.summary.availability.value);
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

    expect((await unpack('e9d4bd4').command(line)).output).toContain('64 kept scenarios');
  });
});

describe('release fa8c74e2', () => {
  test("its server's folder is listed, rendered and served, and leaves nothing to recover", async () => {
    const { command, directory, files } = unpack('fa8c74e2');
    const { answers } = JSON.parse(readFileSync(join(directory, 'stored/served.expected.json'), 'utf8'));

    expect(JSON.parse((await command('history stored/served --json')).output)).toMatchObject([
      { experiments: [{ id: 'notes/mixed', verdict: 'pass' }] },
    ]);
    const result = resultSchema.parse(JSON.parse(readFileSync(files(/result\.json$/)[0]!, 'utf8')));
    for (const format of formats) expect(format.render(result)).not.toEqual([]);
    expect(await command('recover --check stored/served')).toMatchObject({ code: 0 });

    const token = 'made-up-token-of-a-test';
    const words = [bundledCommand, ...'serve --config program/chaos.yaml --port 0 --out stored/served'.split(' ')];
    const env = { ...process.env, XDG_STATE_HOME: join(directory, 'state'), QFLOW_CHAOS_TOKEN: token };
    const server = owned(spawn(process.execPath, words, { cwd: directory, env }));
    const address = /http:\/\/127\.0\.0\.1:\d+/;
    await expect.poll(server.output, patiently).toMatch(address);
    for (const [path, was] of Object.entries<object>(answers)) {
      const response = await fetch(address.exec(server.output())![0] + path, {
        headers: { authorization: `Bearer ${token}` },
      });
      expect(await response.json(), path).toMatchObject(was);
    }
  });

  test('its budget, its saved failure and its corpus are read', async () => {
    const { command, directory } = unpack('fa8c74e2');
    const instance = owned(spawn('sleep', ['300']));
    for (const number of [1, 2, 3]) writeFileSync(join(directory, `program/shop-${number}.pid`), `${instance.pid}\n`);
    const planned = async (line: string) => (await command(`${line} --dry-run`)).output;

    expect(await planned('run --config program/production.yaml')).toContain('7 of 120');
    expect(await planned('run stored/kept-1.yaml --config program/forgets.yaml')).toContain('found/kept-1');
    const search =
      'explore --config program/forgets.yaml --corpus stored/corpus.json --runs 1 --faults crash --no-shrink --seed 1';
    expect((await command(search)).output).toContain('corpus of 1 earlier run');
  });
});

describe('release 0f2b8094', () => {
  const run = 'stored/20261231-065309-58453d';

  test('its result is read whole, each report tells its race, and its history is parsed', () => {
    const { files } = unpack('0f2b8094');
    const stored = JSON.parse(readFileSync(files(/result\.json$/)[0]!, 'utf8'));
    const history = gunzipSync(readFileSync(files(/history\.jsonl\.gz$/)[0]!)).toString();

    const result = resultSchema.parse(stored);

    expect(result).toMatchObject(migrated(stored));
    // SARIF quotes no response.
    for (const format of formats.filter(({ name }) => name !== 'sarif'))
      expect(JSON.stringify(format.render(result)), format.name).toContain('one after the other B gets 402');
    expect(parseHistory(history).events).toHaveLength(history.trimEnd().split('\n').length);
  });

  test('its run is listed, and --last-failed finds its failure', async () => {
    const { command } = unpack('0f2b8094');

    const runs = JSON.parse((await command('history stored --json')).output);
    const { output } = await command(`run program/chaos.yaml --last-failed --out ${run} --dry-run`);

    expect(runs).toMatchObject([{ experiments: ['pass', 'fail', 'pass'].map((verdict) => ({ verdict })) }]);
    expect(output).toMatch(/Would run 1 experiment with wallets.*races\/pay/s);
  });

  test('its configuration runs, and the id of its failed case still names that case', {
    timeout: 120_000,
  }, async () => {
    const { command, directory } = unpack('0f2b8094');

    const { code, output } = await command('run races/pay --config program/chaos.yaml --case 188194c0 --out out');

    expect(code, output).toBe(1);
    expect(JSON.parse(readFileSync(join(directory, 'out/result.json'), 'utf8'))).toMatchObject({
      suites: [{ details: [{ cases: [{ id: '188194c0', outcome: 'failed' }] }] }],
    });
  });
});

describe('release d03ba6b6', () => {
  const run = 'stored/20270101-030537-f0bd03';

  test('its result is read whole, its reports name each finding, and its history is parsed', () => {
    const { files } = unpack('d03ba6b6');
    const stored = JSON.parse(readFileSync(files(/result\.json$/)[0]!, 'utf8'));
    const history = gunzipSync(readFileSync(files(/history\.jsonl\.gz$/)[0]!)).toString();

    const result = resultSchema.parse(stored);
    const reports = new Map(formats.map((format) => [format.name, JSON.stringify(format.render(result))]));

    expect(result).toMatchObject(migrated(stored));
    for (const name of ['json', 'html', 'markdown', 'sarif'])
      for (const id of ['all-or-nothing-292793fe', 'serial-order-5f79547b', 'serial-order-ba66079e'])
        expect(reports.get(name), name).toContain(id);
    expect(parseHistory(history).events).toHaveLength(history.trimEnd().split('\n').length);
  });

  test('its run is listed, and --last-failed finds its failure', withPostgres, async () => {
    const { command } = unpack('d03ba6b6');

    const runs = JSON.parse((await command('history stored --json')).output);
    const { output } = await command(`run program/chaos.yaml --last-failed --out ${run} --dry-run`);

    expect(runs).toMatchObject([{ experiments: [{ id: 'races+calls/traffic', verdict: 'fail' }] }]);
    expect(output).toMatch(/Would run 1 experiment with cards.*races\+calls\/traffic/s);
  });

  test('the id of its case still names that case, and its baseline file accepts the finding', {
    ...withPostgres,
    timeout: 120_000,
  }, async () => {
    const { command, directory } = unpack('d03ba6b6');
    symlinkSync(fileURLToPath(new URL('../../../../node_modules', import.meta.url)), join(directory, 'node_modules'));

    const { code, output } = await command(
      'run program/chaos.yaml --case 2b709d7b-513705c5 --baseline program/chaos-baseline.yaml --out out',
    );

    expect(code, output).toBe(0);
    expect(JSON.parse(readFileSync(join(directory, 'out/result.json'), 'utf8'))).toMatchObject({
      findings: [{ id: 'serial-order-ba66079e', status: 'accepted' }],
    });
  });
});

describe('release 7b04b9f5', () => {
  test('its result is read whole, and its history is parsed', () => {
    const { files } = unpack('7b04b9f5');
    const stored = JSON.parse(readFileSync(files(/result\.json$/)[0]!, 'utf8'));
    const history = gunzipSync(readFileSync(files(/history\.jsonl\.gz$/)[0]!)).toString();

    expect(resultSchema.parse(stored)).toMatchObject(migrated(stored));
    expect(parseHistory(history).events).toHaveLength(history.trimEnd().split('\n').length);
  });

  test('its baseline file accepts the finding, and knows its path', { ...withPostgres, timeout: 240_000 }, async () => {
    const { command, directory } = unpack('7b04b9f5');
    symlinkSync(fileURLToPath(new URL('../../../../node_modules', import.meta.url)), join(directory, 'node_modules'));

    const { code, output } = await command(
      'test races program/chaos.yaml --test spend --baseline program/chaos-baseline.yaml --out out',
    );

    expect(code, output).toBe(0);
    expect(JSON.parse(readFileSync(join(directory, 'out/result.json'), 'utf8'))).toMatchObject({
      findings: [{ id: 'serial-order-ba66079e', status: 'accepted' }],
      endpoints: [{ paths: [{ id: '6b548e' }] }],
    });
  });
});

describe('release f7c2f10e', () => {
  test('its result is read whole, its reports name each finding, and its history is parsed', () => {
    const { files } = unpack('f7c2f10e');
    const stored = JSON.parse(readFileSync(files(/result\.json$/)[0]!, 'utf8'));
    const history = gunzipSync(readFileSync(files(/history\.jsonl\.gz$/)[0]!)).toString();

    const result = resultSchema.parse(stored);

    expect(result).toMatchObject(migrated(stored));
    for (const format of formats.filter(({ name }) => ['json', 'html', 'markdown', 'sarif'].includes(name)))
      for (const { id } of stored.findings) expect(JSON.stringify(format.render(result)), format.name).toContain(id);
    expect(parseHistory(history).events).toHaveLength(history.trimEnd().split('\n').length);
  });

  test('its result is read with the keys that related it to earlier releases', () => {
    const stored = JSON.parse(readFileSync(unpack('f7c2f10e').files(/result\.json$/)[0]!, 'utf8'));
    const marked = structuredClone(stored);
    for (const endpoint of marked.endpoints) {
      Object.assign(endpoint, { isNew: true, since: 4, formerName: 'POST /cards' });
      for (const path of endpoint.paths ?? []) Object.assign(path, { since: 3, formerId: 'abcdef' });
    }
    marked.findings[0].isExcused = true;

    expect(resultSchema.parse(marked)).toEqual(resultSchema.parse(stored));
  });

  test('an update of its baseline file keeps the reason, the date and the comment', {
    ...withPostgres,
    timeout: 240_000,
  }, async () => {
    const { command, directory } = unpack('f7c2f10e');
    symlinkSync(fileURLToPath(new URL('../../../../node_modules', import.meta.url)), join(directory, 'node_modules'));
    const file = join(directory, 'program/chaos-baseline.yaml');
    const before = readFileSync(file, 'utf8');
    const line = 'test races program/chaos.yaml --test spend --baseline program/chaos-baseline.yaml';

    const gated = await command(`${line} --out gated`);
    const updated = await command(`${line} --update-baseline --out updated`);

    expect([gated.code, updated.code], gated.output + updated.output).toEqual([0, 0]);
    expect(readFileSync(file, 'utf8')).toContain('revision: 5');
    expect(readFileSync(file, 'utf8')).toContain(/# Agreed.*until: 2099-12-31/s.exec(before)![0]);
  });
});

describe('release 161231f8', () => {
  test('its result is read whole, its reports name each finding, and its history is parsed', () => {
    const { files } = unpack('161231f8');
    const stored = JSON.parse(readFileSync(files(/result\.json$/)[0]!, 'utf8'));
    const history = gunzipSync(readFileSync(files(/history\.jsonl\.gz$/)[0]!)).toString();

    const result = resultSchema.parse(stored);

    expect(result).toMatchObject(migrated(stored));
    expect(result.summary).toMatchObject({ mttr: null, mtbf: null, availability: null });
    for (const format of formats.filter(({ name }) => ['json', 'html', 'markdown', 'sarif'].includes(name)))
      for (const { id } of stored.findings) expect(JSON.stringify(format.render(result)), format.name).toContain(id);
    expect(parseHistory(history).events).toHaveLength(history.trimEnd().split('\n').length);
  });

  test('its record is read, and its failure is in the trend', async () => {
    const trend = JSON.parse((await unpack('161231f8').command('trend --in stored --json')).output);

    expect(trend.experiments).toMatchObject([{ id: 'races+calls/tests', verdicts: [{ verdict: 'fail' }] }]);
  });
});

test.each(['e9d4bd4', 'fa8c74e2'])(
  'the faults of a killed run of %s are found and removed',
  unless(process.platform === 'linux' ? null : 'needs Linux'),
  async (release) => {
    const { command, directory, files } = unpack(release);
    const node = spawn('sleep', ['300'], { detached: true, stdio: 'ignore' });
    onTestFinished(() => void node.kill('SIGKILL'));
    const ended = once(node, 'exit');
    node.kill('SIGSTOP');
    for (const file of files(/^unfinished.*\.jsonl?$/)) {
      const filled = readFileSync(file, 'utf8')
        .replaceAll('"{pid}"', String(node.pid))
        .replaceAll('{start}', readFileSync(`/proc/${node.pid}/stat`, 'utf8').split(' ')[21]!)
        .replaceAll('{boot}', readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim())
        .replaceAll('{here}', join(directory, 'unfinished'))
        .replaceAll('{state}', join(directory, 'unfinished/state'));
      writeFileSync(file, filled);
      // Commands are undone only from files that no other user can write.
      chmodSync(file, 0o600);
    }

    expect(await command('recover --check', 'unfinished/state')).toMatchObject({ code: 5 });
    expect(await command('recover', 'unfinished/state')).toMatchObject({ code: 0 });
    await ended;
    expect(existsSync(join(directory, 'unfinished/server.mark'))).toBe(false);
    expect(await command('recover --check unfinished')).toMatchObject({ code: 0 });
  },
);
