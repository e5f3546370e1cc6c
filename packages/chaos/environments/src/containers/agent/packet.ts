import { SocketAddress } from 'node:net';

/** Offsets in a VXLAN datagram. */
export const [ETHERNET_AT, IP_AT] = [8, 22];
export const [FIN, RST, ACK] = [1, 4, 16];

export interface Packet {
  readonly frame: Buffer;
  readonly source: string;
  /** A view into the frame. */
  readonly ipPayload: Buffer;
  readonly tcp?: { readonly at: number; readonly flags: number; readonly payload: Buffer };
}

/** Null for anything but IP. */
export function packetIn(frame: Buffer): Packet | null {
  const ip = frame.subarray(IP_AT);
  const version = (ip[0] ?? 0) >> 4;
  if (!(version === 4 && ip.length >= 20) && !(version === 6 && ip.length >= 40)) return null;
  const [source, protocol, headerBytes, end] =
    version === 4
      ? [ip.subarray(12, 16).join('.'), ip[9], (ip[0]! & 15) * 4, ip.readUInt16BE(2)]
      : [ipv6Text(ip.subarray(8, 24)), ip[6], 40, 40 + ip.readUInt16BE(4)];
  const segment = ip.subarray(headerBytes, end);
  if (protocol !== 6 || segment.length < 20) return { frame, source, ipPayload: segment };
  const payload = segment.subarray((segment[12]! >> 4) * 4);
  return { frame, source, ipPayload: segment, tcp: { at: IP_AT + headerBytes, flags: segment[13]!, payload } };
}

const ipv6Text = (bytes: Buffer): string =>
  new SocketAddress({ family: 'ipv6', address: bytes.toString('hex').replace(/.{4}\B/g, '$&:') }).address;

/** Turns a TCP segment into a reset, and adjusts its checksum (RFC 1624). */
export function turnIntoReset(frame: Buffer, tcpAt: number): void {
  const before = frame.readUInt16BE(tcpAt + 12);
  frame[tcpAt + 13] = RST | ACK;
  let sum = (~frame.readUInt16BE(tcpAt + 16) & 0xffff) + (~before & 0xffff) + frame.readUInt16BE(tcpAt + 12);
  while (sum > 0xffff) sum = (sum & 0xffff) + (sum >> 16);
  frame.writeUInt16BE(~sum & 0xffff, tcpAt + 16);
}
