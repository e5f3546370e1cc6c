import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import type { RelayRule } from './effects.ts';
import { createDetour, DEVICE_MAC, RELAY_ADDRESS, RELAYED_MAC, VXLAN_PORT } from './kernel.ts';
import { ETHERNET_AT, packetIn } from './packet.ts';
import { QUEUE_BYTES, relayStages } from './stages.ts';

const returnHeader = Buffer.from(`${DEVICE_MAC}${RELAYED_MAC}`.replaceAll(':', ''), 'hex');

export type Relay = Awaited<ReturnType<typeof openRelay>>;

/** Holds or changes incoming packets. */
export async function openRelay() {
  const socket = createSocket({ type: 'udp4', recvBufferSize: QUEUE_BYTES });
  await once(socket.bind(0, RELAY_ADDRESS), 'listening');
  await createDetour(socket.address().port);
  const stages = relayStages(({ frame }) => {
    returnHeader.copy(frame, ETHERNET_AT);
    socket.send(frame, VXLAN_PORT, '127.0.0.1', () => undefined);
  });

  let timer: NodeJS.Timeout | undefined;
  function sendDue(): void {
    clearTimeout(timer);
    const nowMs = performance.now();
    const waitMs = stages.sendDue(nowMs) - nowMs;
    if (Number.isFinite(waitMs)) timer = setTimeout(sendDue, waitMs);
  }

  socket.on('message', (frame) => {
    // The device sends frames of its own, such as IPv6's router solicitations.
    const isOwn = frame.subarray(ETHERNET_AT + 6, ETHERNET_AT + 12).equals(returnHeader.subarray(0, 6));
    const packet = isOwn ? null : packetIn(frame);
    if (packet === null) return;
    stages.receive(packet, performance.now());
    sendDue();
  });

  return {
    set(rules: readonly RelayRule[]): void {
      stages.set(rules, performance.now());
      sendDue();
    },
    counters: stages.counters,
  };
}
