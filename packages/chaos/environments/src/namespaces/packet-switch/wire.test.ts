import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { macAddressOf, nodeBatch, switchBatch, underlayBatch, usualWire, wireCommands, wireNodes } from './wire.ts';

const nodes = wireNodes(['n1', 'n2']);

test('gives each node a place of its own', () => {
  expect(nodes).toEqual([
    { name: 'n1', vni: 1, port: 9001, address: '10.79.0.1' },
    { name: 'n2', vni: 2, port: 9002, address: '10.79.0.2' },
  ]);
});

test('refuses names that no namespace can have, and too many nodes', () => {
  for (const name of ['', '../n1', 'n 1', 'underlay', '-n', 'a\nlink del eth0']) {
    expect(() => wireNodes([name])).toThrow('cannot name a node on the wire');
  }
  expect(() => wireNodes(['n1', 'n1'])).toThrow('"n1" cannot name a node on the wire');
  expect(() => wireNodes(Array.from({ length: 251 }, (_, index) => `n${index}`))).toThrow('at most 250 nodes, not 251');
});

test('spells the wire of two nodes out', () => {
  expect(switchBatch(nodes, usualWire)).toBe(`netns add underlay
netns add n1
netns add n2
link add wire type veth peer name wire netns underlay
link set lo up
addr add 10.78.0.2/24 dev wire
link set wire mtu 1550 up
`);
  expect(underlayBatch(nodes.slice(1), usualWire)).toBe(`link set lo up
addr add 10.78.0.1/24 dev wire
link set wire mtu 1550 up
link add eth0 netns n2 address 02:51:46:00:00:02 mtu 1500 type vxlan id 2 local 10.78.0.1 dstport 4789 nolearning noudpcsum
`);
  expect(nodeBatch(nodes[0]!, nodes)).toBe(`link set lo up
link set eth0 addrgenmode none
addr add 10.79.0.1/24 dev eth0
link set eth0 up
neigh add 10.79.0.2 lladdr 02:51:46:00:00:02 dev eth0 nud permanent
`);
});

test('tells a device where its frames go only once it is in its namespace, and up', () => {
  const programs = wireCommands(nodes.slice(0, 1)).map(({ executable, arguments: words }) => [executable, ...words]);

  expect(programs.map((words) => words.slice(0, 3).join(' '))).toEqual([
    'ip -batch -',
    'ip -n underlay',
    'ip -n n1',
    'bridge -n n1',
    'nsenter --net=/run/netns/n1 ethtool',
  ]);
});

test('gives no two devices one address', async () => {
  const vni = fc.integer({ min: 1, max: 0xff_ffff });
  await fc.assert(
    fc.property(vni, vni, (one, other) => (macAddressOf(one) === macAddressOf(other)) === (one === other)),
  );
});
