import { expect, test } from 'vitest';
import { protectedNodesOf, unknownProtected } from './protected-nodes.ts';

const services = [
  { name: 'web', nodes: ['web-1', 'web-2'], tolerance: 0 },
  { name: 'db', nodes: ['db'], tolerance: 0 },
];

test('the name of a service protects each of its nodes', () => {
  expect(protectedNodesOf(['web', 'web-2', 'db'], { services })).toEqual(['web-1', 'web-2', 'db']);
});

test('a name that protects nothing is refused', () => {
  expect(unknownProtected(['web', 'web-2'], { services })).toBeNull();
  expect(unknownProtected(['n1'], { services })).toContain('takes web, web-1, web-2, db');
  expect(unknownProtected(['n9'], {})).toBeNull();
  expect(unknownProtected(['node1'], {})).toContain('no "node1"');
});
