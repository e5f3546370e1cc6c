import type { Json } from '@qflow/ports';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { holds } from './condition.ts';
import type { Relation } from './flow.ts';
import { executionBounds } from './flow-bounds.ts';
import { begin } from './interpreter.ts';
import { parseFlow } from './parse-flow.ts';

const isSo = (left: Json, is: Relation, right: Json): boolean =>
  holds({ compare: { path: 'input', is, value: right } }, { input: left }, { left: executionBounds.effort });

/** The end of an execution that begins with one condition of 63 equal parts, as many as there may be. */
function endOf(is: Relation, input: Json) {
  const part = `{ compare: { path: input.left, is: ${is}, valueAt: input.right } }`;
  const condition = `{ any: [ ${new Array(63).fill(part).join(', ')} ] }`;
  const step = `{ id: only, type: condition, condition: ${condition}, onSuccess: end, onFailure: end }`;
  const flow = parseFlow(`{ id: f, version: "1", owner: o, steps: [ ${step} ] }`);
  return begin(flow, { id: '0'.repeat(32), definition: new Uint8Array(32), input, startedAtMs: 0 });
}

describe('a condition', () => {
  test('finds a text in another where the platform does', async () => {
    const few = fc.string({ unit: fc.constantFrom('a', 'b'), maxLength: 12 });
    const shorter = fc.string({ unit: fc.constantFrom('a', 'b'), maxLength: 5 });
    await fc.assert(
      fc.property(few, shorter, (text, sought) => {
        expect(isSo(text, 'containing', sought)).toBe(text.includes(sought));
      }),
      { numRuns: 2_000 },
    );
  });

  test('finds a value in a list whatever the order of its fields', () => {
    expect(isSo([{ a: 1 }, { b: [2], a: 1 }], 'containing', { a: 1, b: [2] })).toBe(true);
    expect(isSo([{ a: 1 }, { b: [3], a: 1 }], 'containing', { a: 1, b: [2] })).toBe(false);
  });

  test('ends an execution that has it compare more than a node may be kept from all else with', () => {
    const items = Array.from({ length: 4_000 }, () => ({}));
    const fields = Object.fromEntries(Array.from({ length: 1_900 }, (_, index) => [index.toString(36), null]));
    // One such comparison took a node half a second, and 63 of them a minute and a half.
    const end = endOf('containing', { left: items, right: fields });
    expect(end).toMatchObject({ status: 'failed', failure: { step: 'only', reason: 'too much to compare' } });
    expect(endOf('equal', { left: 'a'.repeat(1_900), right: 'b' }).status).toBe('completed');
  });
});
