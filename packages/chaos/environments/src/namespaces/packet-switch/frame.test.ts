import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { carriesBytes, connectionOf, payloadStart, receiverOf, setVni, vniOf } from './frame.ts';
import { numbered, packetOf } from './testing/packets.ts';
import { macAddressOf } from './wire.ts';

test('reads and rewrites the VNI, and nothing else', async () => {
  const vni = fc.integer({ min: 1, max: 0xff_ffff });
  await fc.assert(
    fc.property(vni, vni, (one, other) => {
      const packet = packetOf({ from: one, to: other });
      const before = packet.slice();
      expect(vniOf(packet)).toBe(one);
      setVni(packet, other);
      expect(vniOf(packet)).toBe(other);
      before.set(packet.subarray(4, 7), 4);
      expect(packet).toEqual(before);
    }),
  );
});

test('finds the receiver in the address that its device has', async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 0xff_ffff }), (vni) => {
      const packet = packetOf({ from: 1, to: 2 });
      packet.set(
        macAddressOf(vni)
          .split(':')
          .map((byte) => Number.parseInt(byte, 16)),
        8,
      );
      expect(receiverOf(packet)).toBe(vni);
    }),
  );
  expect(receiverOf(packetOf({ from: 1, to: null }))).toBe(null);
  expect(receiverOf(packetOf({ from: 1, to: 2 }).fill(0x04, 8, 14))).toBe(0);
});

test('takes what is too short, or not marked as VXLAN, for no frame', () => {
  expect(vniOf(new Uint8Array(21))).toBe(null);
  expect(vniOf(packetOf({ from: 1, to: 2 }).fill(0, 0, 1))).toBe(null);
});

test('knows which packets carry bytes or an end', () => {
  expect(carriesBytes(packetOf({ from: 1, to: 2 }))).toBe(false);
  expect(carriesBytes(packetOf({ from: 1, to: 2, fin: true }))).toBe(true);
  expect(carriesBytes(packetOf({ from: 1, to: 2, payload: numbered(1) }))).toBe(true);
  expect(carriesBytes(packetOf({ from: 1, to: 2, protocol: 'udp' }))).toBe(true);
  expect(carriesBytes(packetOf({ from: 1, to: null, protocol: 'arp' }))).toBe(false);
});

test('does not take what pads a short frame for bytes', () => {
  const padded = new Uint8Array(80);
  padded.set(packetOf({ from: 1, to: 2 }));
  expect(carriesBytes(padded)).toBe(false);
});

test('knows a connection by its two ends, whichever speaks', async () => {
  const end = fc.record({ vni: fc.integer({ min: 1, max: 250 }), port: fc.integer({ min: 1, max: 65_535 }) });
  await fc.assert(
    fc.property(end, end, (one, other) => {
      const there = packetOf({ from: one.vni, to: other.vni, ports: [one.port, other.port] });
      const back = packetOf({ from: other.vni, to: one.vni, ports: [other.port, one.port] });
      expect(connectionOf(there)).toBe(connectionOf(back));
      expect(connectionOf(there)).not.toBe(0);
    }),
  );
  expect(connectionOf(packetOf({ from: 1, to: 2, protocol: 'udp' }))).toBe(0);
});

test('reads no byte beyond any packet', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 90 }), (packet) => {
      expect(payloadStart(packet)).toBeGreaterThanOrEqual(22);
      carriesBytes(packet);
      connectionOf(packet);
      receiverOf(packet);
    }),
  );
});
