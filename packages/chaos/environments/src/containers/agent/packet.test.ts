import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { packetOf } from '../../namespaces/packet-switch/testing/packets.ts';
import { ACK, IP_AT, packetIn, RST, turnIntoReset } from './packet.ts';

const frameOf = (packet: Parameters<typeof packetOf>[0]) => Buffer.from(packetOf(packet));

test('reads the sender and the payload of TCP, without the padding of the frame', () => {
  const frame = Buffer.concat([frameOf({ from: 7, to: 2, payload: Buffer.from('hello') }), Buffer.alloc(9)]);

  expect(packetIn(frame)).toMatchObject({ source: '10.79.0.7', tcp: { flags: ACK, payload: Buffer.from('hello') } });
  expect(packetIn(frameOf({ from: 7, to: 2, protocol: 'udp' }))).not.toHaveProperty('tcp');
});

test('writes an IPv6 sender as engines do', () => {
  const frame = Buffer.alloc(IP_AT + 40);
  frame[IP_AT] = 0x60;
  frame.write('fd000000000000000000000000000012', IP_AT + 8, 'hex');

  expect(packetIn(frame)?.source).toBe('fd00::12');
});

test('takes a frame that is cut off anywhere', () => {
  const frame = frameOf({ from: 1, to: 2, payload: Buffer.from('hello') });
  for (let length = 0; length < frame.length; length++) {
    expect(packetIn(frame.subarray(0, length)) === null).toBe(length < IP_AT + 20);
  }
});

test('a segment that is turned into a reset keeps the sum that its checksum protects', async () => {
  const sumOf = (bytes: Buffer): number =>
    bytes.reduce((sum, byte, place) => sum + (place % 2 === 0 ? byte << 8 : byte), 0) % 0xffff;
  await fc.assert(
    fc.property(fc.uint8Array({ minLength: 20, maxLength: 60 }), (bytes) => {
      const segment = Buffer.from(bytes);
      turnIntoReset(segment, 0);
      expect([segment[13], sumOf(segment)]).toEqual([RST | ACK, sumOf(Buffer.from(bytes))]);
    }),
  );
});
