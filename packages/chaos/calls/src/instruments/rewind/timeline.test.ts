import {
  chmodSync,
  closeSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  renameSync,
  rmSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { Cluster, Service } from '@qflow/core';
import type { Application } from '@qflow/systems';
import * as fc from 'fast-check';
import { expect, onTestFinished, test } from 'vitest';
import { needs } from '../../../../../../tests/support/needs.ts';
import { seedCount } from '../../../../../../tests/support/seeds.ts';
import { Timeline } from './timeline.ts';

async function opened(db?: Partial<Service>, target = {}) {
  const root = mkdtempSync(join(tmpdir(), 'timeline-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const data = join(root, 'data');
  mkdirSync(data);
  const services = [
    { name: 'web', nodes: ['web'] },
    ...(db ? [{ name: 'db', nodes: ['db'], role: 'dependency', ...db }] : []),
  ];
  const cluster = { nodes: [{ name: 'web' }], locate: () => ({ dataDirectory: data }) } as unknown as Cluster;
  const application = { services, hosting: { target } } as unknown as Application;
  const timeline = await Timeline.open(application, cluster);
  await timeline.reviewServices(application, cluster);
  onTestFinished(() => timeline.close());
  const at = (path: string): string => join(data, path);
  function write(path: string, text: string): void {
    mkdirSync(dirname(at(path)), { recursive: true });
    writeFileSync(at(path), text);
  }
  return { timeline, at, write };
}

function treeOf(path: string): unknown {
  const stats = lstatSync(path);
  if (stats.isSymbolicLink()) return readlinkSync(path);
  return [
    stats.mode,
    stats.isFile() ? readFileSync(path, 'utf8') : readdirSync(path).map((name) => [name, treeOf(join(path, name))]),
  ];
}

test('files return to any checkpoint, in any order, whatever has happened since', async () => {
  const path = fc.array(fc.constantFrom('a', 'b'), { minLength: 1, maxLength: 3 }).map((names) => names.join('/'));
  const edits = fc.array(fc.tuple(fc.nat(4), path, path), { maxLength: 6 });
  const property = fc.property(
    fc.array(edits, { minLength: 1 }),
    fc.array(fc.tuple(edits, fc.nat())),
    async (recorded, cases) => {
      const { timeline, at, write } = await opened();
      const kinds: ((one: string, other: string) => void)[] = [
        write,
        (one) => rmSync(at(one), { recursive: true }),
        (one, other) => renameSync(at(one), at(other)),
        (one, other) => symlinkSync(other, at(one)),
        (one) => chmodSync(at(one), 0o770),
      ];
      // An edit that does not fit the tree fails, and changes nothing.
      const edit = (all: (typeof recorded)[number]) =>
        Promise.allSettled(all.map(async ([kind, one, other]) => kinds[kind]!(one, other)));
      const trees: unknown[] = [];
      for (const step of recorded) trees[await edit(step).then(() => timeline.checkpoint())] = treeOf(at('.'));
      for (const [step, choice] of cases) {
        await edit(step);
        await timeline.rewind(choice % trees.length);
        expect(treeOf(at('.'))).toEqual(trees[choice % trees.length]);
      }
    },
  );
  await fc.assert(property, { seed: 82, numRuns: seedCount(60, 2_000) });
});

test('changed and removed files are named, and a rewind follows no link', async () => {
  const { timeline, at, write } = await opened();
  write('../outside/a', 'foreign');
  const empty = await timeline.checkpoint();
  write('uploads/a', 'own');
  const uploaded = await timeline.checkpoint();
  rmSync(at('uploads'), { recursive: true });
  symlinkSync('../outside', at('uploads'));

  expect([timeline.filesChanged(empty, uploaded), await timeline.filesRemovedSince(uploaded)]).toEqual([
    ['uploads/a'],
    ['uploads/a'],
  ]);
  await timeline.rewind(uploaded);
  expect(['uploads/a', '../outside/a'].map((path) => readFileSync(at(path), 'utf8'))).toEqual(['own', 'foreign']);
  expect(await timeline.filesRemovedSince(uploaded)).toEqual([]);
});

test('a folder that has become a link to the files of others is not rewound', async () => {
  const { timeline, at, write } = await opened();
  const empty = await timeline.checkpoint();
  write('../outside/a', 'foreign');
  rmSync(at('.'), { recursive: true });
  symlinkSync('outside', at('.'));

  await expect(timeline.rewind(empty)).rejects.toThrow('it has become a link');
  expect(readdirSync(at('../outside'))).toEqual(['a']);
});

test(
  'files that a process writes stay, with their neighbours',
  needs(process.platform === 'linux', 'Linux'),
  async () => {
    const { timeline, at, write } = await opened();
    const empty = await timeline.checkpoint();
    for (const path of ['index/part', 'index/uploads/a', 'app-journal', 'apple']) write(path, '');
    for (const open of ['index/log', 'app'].map((path) => openSync(at(path), 'a')))
      onTestFinished(() => closeSync(open));
    await timeline.checkpoint();
    await timeline.rewind(empty);

    expect(readdirSync(at('.'), { recursive: true }).sort()).toEqual([
      'app',
      'app-journal',
      'index',
      'index/log',
      'index/part',
    ]);
    expect(timeline.leftOut.map(({ what }) => what)).toEqual(['app in {data} of web', 'index/ in {data} of web']);
  },
);

test('a file beyond the bound is named, and earlier checkpoints still serve', async () => {
  const { timeline, at, write } = await opened();
  const empty = await timeline.checkpoint();
  write('video', '');
  truncateSync(at('video'), 2 ** 29);
  await expect(timeline.checkpoint()).rejects.toThrow('with video it has had over 256 MB');
  await timeline.rewind(empty);
  expect(readdirSync(at('.'))).toEqual([]);
});

test.each([
  [{ protocol: 'redis', external: true }, {}, 'db cannot be rewound: the run has not created it'],
  [{}, { attached: { nodes: 2 } }, 'an attached system cannot be rewound'],
] as const)('data of others is refused before any connection: %j %j', async (db, target, line) => {
  await expect(opened(db, target)).rejects.toThrow(line);
});

test('a dependency of another protocol is left out', async () => {
  expect((await opened({})).timeline.leftOut).toMatchObject([{ what: 'the data of db' }]);
});
