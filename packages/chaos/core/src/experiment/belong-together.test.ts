import { experimentCatalogue } from '@qflow/plugin';
import { expect, test } from 'vitest';
import { littleMemory } from '../faults/little-memory.ts';
import { belongTogether } from './belong-together.ts';
import { at, type TimelineEntry } from './timeline.ts';

test.each([
  [{}, {}, true],
  [{ lastsMs: 500 }, {}, false],
  [{}, { lastsMs: 500 }, false],
])('one level of a harm with %j and the next with %j may come together: %s', (first, second, together) => {
  const earlier = at(0, littleMemory({ nodes: { role: 'any', count: 1 }, megabytes: 32 }), { label: 'it', ...first });
  const later = at(100, littleMemory({ nodes: { sameAs: 'it' }, megabytes: 12 }), second);

  expect(belongTogether(earlier, later)).toBe(together);
});

test('faults of different names do not come together where they set the same level', () => {
  const earlier = at(0, littleMemory({ nodes: { role: 'any', count: 1 }, megabytes: 32 }), {
    label: 'it',
    lastsMs: 500,
  });
  const later = { ...littleMemory({ nodes: { sameAs: 'it' }, megabytes: 12 }), name: 'squeeze' };

  expect(belongTogether(earlier, at(100, later))).toBe(false);
  expect(belongTogether(earlier, at(100, { ...later, needs: ['resources.cpu'] }))).toBe(true);
});

const follows = ({ fault: { nodes } }: TimelineEntry, { label }: TimelineEntry): boolean =>
  typeof nodes === 'object' && 'sameAs' in nodes && nodes.sameAs === label;

// Some experiments run on real processes only, where no other test takes them to their end.
test('no fault of the catalogue waits for one that lasts until the healing', () => {
  const pairs = experimentCatalogue.flatMap(({ name, timeline }) =>
    timeline
      .filter(({ lastsMs }) => lastsMs === undefined)
      .flatMap((earlier) =>
        timeline.filter((later) => follows(later, earlier)).map((later) => ({ name, earlier, later })),
      ),
  );

  expect(pairs.length).toBeGreaterThan(0);
  expect(pairs.filter(({ earlier, later }) => !belongTogether(earlier, later)).map(({ name }) => name)).toEqual([]);
});
