/**
 * What the switch has to know of a packet: a VXLAN header (RFC 7348, section 5), an Ethernet frame, and in it IPv4 and TCP
 * (RFC 791, RFC 9293) where a rule asks for them. Offsets count from the VXLAN header.
 */

const vxlanBytes = 8;
const ethernetBytes = 14;
const etherType = { ipv4: 0x0800, arp: 0x0806 } as const;
const tcp = 6;
const udp = 17;
const finFlag = 0x01;

export const smallestFrameBytes = vxlanBytes + ethernetBytes;

/** VXLAN network identifier; null when the packet is none of VXLAN. */
export function vniOf(packet: Uint8Array): number | null {
  if (packet.length < smallestFrameBytes || (at(packet, 0) & 0x08) === 0) {
    return null;
  }
  return (at(packet, 4) << 16) | (at(packet, 5) << 8) | at(packet, 6);
}

/** Changes the packet itself. */
export function setVni(packet: Uint8Array, vni: number): void {
  packet[4] = vni >> 16;
  packet[5] = vni >> 8;
  packet[6] = vni;
}

/** VNI in the MAC address of the receiver, as `macAddressOf` puts it there; null: a group, everyone else. 0: no node of the wire. */
export function receiverOf(packet: Uint8Array): number | null {
  if ((at(packet, vxlanBytes) & 0x01) !== 0) {
    return null;
  }
  const isOurs = at(packet, 8) === 0x02 && at(packet, 9) === 0x51 && at(packet, 10) === 0x46;
  return isOurs ? (at(packet, 11) << 16) | (at(packet, 12) << 8) | at(packet, 13) : 0;
}

/** Where the payload of IP begins: of a frame without IPv4, that of Ethernet. */
export function payloadStart(packet: Uint8Array): number {
  const ip = smallestFrameBytes;
  return isIpv4(packet) ? Math.min(ip + (at(packet, ip) & 0x0f) * 4, packet.length) : ip;
}

/** Whether it carries bytes of a program, or the end of a connection. Handshakes, acknowledgements, resets and ARP do not. */
export function carriesBytes(packet: Uint8Array): boolean {
  if (typeOf(packet) === etherType.arp) {
    return false;
  }
  const start = tcpStart(packet);
  if (start === null) {
    return true;
  }
  const ip = smallestFrameBytes;
  const end = ip + ((at(packet, ip + 2) << 8) | at(packet, ip + 3));
  const payloadBytes = end - start - (at(packet, start + 12) >> 4) * 4;
  return payloadBytes > 0 || (at(packet, start + 13) & finFlag) !== 0;
}

/** Stands for the TCP connection that it belongs to, the same in both directions; 0 when it belongs to none. */
export function connectionOf(packet: Uint8Array): number {
  const start = tcpStart(packet);
  if (start === null) {
    return 0;
  }
  const addresses = smallestFrameBytes + 12;
  // What the order of the two ends does not change, mixed afterwards by MurmurHash3's finish (Appleby).
  const one = end(packet, addresses, start);
  const other = end(packet, addresses + 4, start + 2);
  return mixed(mixed(one) + mixed(other)) || 1;
}

/** The payload of a whole TCP or UDP packet, as a view of the packet. Empty for all else. */
export function programBytesOf(packet: Uint8Array): Uint8Array {
  const [ip, start] = [smallestFrameBytes, payloadStart(packet)];
  const protocol = isIpv4(packet) && (wordAt(packet, ip + 6) & 0x3fff) === 0 ? at(packet, ip + 9) : null;
  if (protocol !== tcp && protocol !== udp) return packet.subarray(0, 0);
  const headerBytes = protocol === udp ? 8 : (at(packet, start + 12) >> 4) * 4;
  return packet.subarray(start + headerBytes, ip + wordAt(packet, ip + 2));
}

/** Computes the checksum of a TCP or UDP packet anew (RFC 1071). Changes the packet itself. */
export function renewChecksum(packet: Uint8Array): void {
  const [ip, start] = [smallestFrameBytes, payloadStart(packet)];
  const protocol = at(packet, ip + 9);
  const segment = packet.subarray(start, ip + wordAt(packet, ip + 2));
  const field = protocol === udp ? 6 : 16;
  segment.set([0, 0], field);
  // The pseudo header has both addresses, the protocol and the length.
  let sum = protocol + segment.length;
  for (let place = 12; place < 20; place += 2) sum += wordAt(packet, ip + place);
  for (let place = 0; place < segment.length; place += 2) sum += wordAt(segment, place);
  const checksum = 0xffff - (sum % 0xffff);
  segment.set([checksum >> 8, checksum & 0xff], field);
}

/** Flips one bit. Changes the packet itself. */
export function flipBit(packet: Uint8Array, place: number, bit: number): void {
  packet[place] = at(packet, place) ^ (1 << bit);
}

/** From which byte on a bit may be flipped. */
export const flippableFrom = (packet: Uint8Array, where: 'payload' | 'frame'): number =>
  where === 'frame' ? vxlanBytes : payloadStart(packet);

/** Spreads 32 bits over all others, by MurmurHash3's finish (Appleby). */
export function mixed(value: number): number {
  let word = Math.imul(value ^ (value >>> 16), 0x85eb_ca6b);
  word = Math.imul(word ^ (word >>> 13), 0xc2b2_ae35);
  return (word ^ (word >>> 16)) >>> 0;
}

const at = (packet: Uint8Array, place: number): number => packet[place] ?? 0;
const wordAt = (packet: Uint8Array, place: number): number => (at(packet, place) << 8) | at(packet, place + 1);
const typeOf = (packet: Uint8Array): number => (at(packet, vxlanBytes + 12) << 8) | at(packet, vxlanBytes + 13);
const isIpv4 = (packet: Uint8Array): boolean =>
  typeOf(packet) === etherType.ipv4 && packet.length >= smallestFrameBytes + 20;

/** Where TCP's header begins; null for other protocols and for fragments beyond the first, which have none. */
function tcpStart(packet: Uint8Array): number | null {
  const ip = smallestFrameBytes;
  if (
    !isIpv4(packet) ||
    at(packet, ip + 9) !== tcp ||
    (((at(packet, ip + 6) & 0x1f) << 8) | at(packet, ip + 7)) !== 0
  ) {
    return null;
  }
  const start = payloadStart(packet);
  return packet.length >= start + 20 ? start : null;
}

/** An address and a port in one word. */
const end = (packet: Uint8Array, address: number, port: number): number =>
  (Math.imul(
    (at(packet, address) << 24) |
      (at(packet, address + 1) << 16) |
      (at(packet, address + 2) << 8) |
      at(packet, address + 3),
    0x9e37_79b1,
  ) ^
    ((at(packet, port) << 8) | at(packet, port + 1))) >>>
  0;
