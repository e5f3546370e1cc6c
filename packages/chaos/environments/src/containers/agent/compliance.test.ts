import type { LinkRule } from '@qflow/core';
import { linkCompliance } from '@qflow/links/compliance';
import { packetOf } from '../../namespaces/packet-switch/testing/packets.ts';
import { virtualRelay } from '../testing/virtual-relay.ts';

const DAY_MS = 24 * 3_600_000;
/** Where the payloads of IP and of TCP begin. */
const headers = { ip: 42, tcp: 62 };
/** The identification of IPv4, which no rule reads. */
const NUMBER_AT = 27;

// Steady cuts and loss are nftables' work, and never reach the relay.
linkCompliance(
  'the relay of containers',
  ['delay', 'bandwidth', 'message-duplication', 'message-reordering', 'message-corruption'],
  (shared, seed, sent) => {
    const rule = { ...shared, kind: shared.kind.replace('message-', 'packet-') } as LinkRule;
    const relay = virtualRelay({ id: 'rule', rule, seed, links: [{ from: 'n1', to: 'n2' }] });
    const whole = sent.map(({ atMs, bytes }, number) => {
      // A narrow link counts whole packets; bits are flipped in the payload of IP.
      const payload = new Uint8Array(bytes - (rule.kind === 'bandwidth' ? headers.tcp : headers.tcp - headers.ip));
      const packet = packetOf({ from: 1, to: 2, payload });
      packet[NUMBER_AT] = number;
      relay.advanceTo(atMs);
      relay.receive(packet);
      return packet;
    });
    relay.advanceTo(DAY_MS);
    return relay.arrived.map(({ atMs, frame }) => {
      const number = frame[NUMBER_AT]!;
      const before = whole[number]!;
      const byte = frame.findIndex((value, place) => value !== before[place]);
      const flippedBit = byte < 0 ? null : (byte - headers.ip) * 8 + Math.log2(frame[byte]! ^ before[byte]!);
      return { number, afterMs: atMs - sent[number]!.atMs, flippedBit };
    });
  },
);
