import type { RunClock } from '@qflow/core';
import { expect, test } from 'vitest';
import { runInMemory } from '../testing/in-memory.ts';
import type { Operations } from './operations.ts';

function documents(bug?: 'keeps its own title' | 'loses an entry'): (node: number) => Operations<RunClock> {
  const entries = new Map<string, string[]>();
  const titles = new Map<string, string>();
  return (node) => {
    const ofTitle = (key: string) => (bug === 'keeps its own title' ? `${key} ${node}` : key);
    return {
      insert: async (_, key, entry) => entries.set(key, [...(entries.get(key) ?? []), entry]),
      entries: async (_, key) => entries.get(key)?.slice(bug === 'loses an entry' && node === 1 ? 1 : 0) ?? [],
      rename: async (_, key, title) => titles.set(ofTitle(key), title),
      title: async (_, key) => titles.get(ofTitle(key)) ?? null,
    };
  };
}

test.each([
  [undefined, /^pass/],
  ['keeps its own title', /^fail: titles-agree/],
  ['loses an entry', /^fail: documents-merged/],
] as const)('crdt-conflicts on replicas with the bug "%s"', async (bug, expected) => {
  expect(await runInMemory('crdt-conflicts', documents(bug), { consistency: 'eventual' })).toMatch(expected);
});

function blocks(change = (content: string): string | null => content): Operations<RunClock> {
  const stored: string[] = [];
  return {
    put: async (_, content) => `hash-${stored.push(content)}`,
    get: async (_, hash) => change(stored[Number(hash.slice('hash-'.length)) - 1]!),
  };
}

test('content has to come back under its hash, and unchanged', async () => {
  const verdictOn = (system: Operations<RunClock>) => runInMemory('ipfs-storage-reliability', system);

  expect(await verdictOn(blocks())).toMatch(/^pass/);
  expect(await verdictOn(blocks((content) => content.slice(0, -1)))).toMatch(/^fail/);
  expect(await verdictOn(blocks(() => null))).toMatch(/^fail/);
});
