import { serve } from '@qflow/host/child';
import { rulesIn, type SwitchCounters, type SwitchSettings, settingsIn } from './messages.ts';
import { PacketNetwork } from './packet-network.ts';
import type { PlacedRule } from './rule-on-pair.ts';
import { openSockets, type SwitchSockets } from './sockets.ts';

// The network between the nodes of one cluster, in a process of its own: what the framework's event loop does delays no packet.

/**
 * Timers count whole milliseconds, and a processor has to be free: left to them, packets would be late. So they go by so much
 * before they are due that half of them are too early and half too late: each wake that was late adds a little, each early
 * one takes it back.
 */
let earlyMs = 0.5;
const earlyStepMs = 0.01;
/** On a machine that is busier than this can mend, packets are late. */
const earliestMs = 2;
/** A longer one would go off at once. It is set again when it has gone off. */
const longestTimerMs = 2 ** 31 - 1;

let network: PacketNetwork | undefined;
let sockets: SwitchSockets | undefined;
let timer: NodeJS.Timeout | undefined;
let wakesAtMs = Number.POSITIVE_INFINITY;

/** One timer, for the packet that is due first. */
function wakeAt(dueMs: number): void {
  if (dueMs >= wakesAtMs) {
    return;
  }
  clearTimeout(timer);
  wakesAtMs = dueMs;
  const inMs = Math.ceil(dueMs - performance.now() - earlyMs);
  timer = setTimeout(wake, Math.min(Math.max(1, inMs), longestTimerMs));
}

function sendDue(): void {
  wakesAtMs = Number.POSITIVE_INFINITY;
  wakeAt(network!.sendDue(performance.now() + earlyMs));
}

function wake(): void {
  const step = performance.now() > wakesAtMs ? earlyStepMs : -earlyStepMs;
  earlyMs = Math.min(Math.max(0, earlyMs + step), earliestMs);
  sendDue();
}

const methods = {
  /** Called once, before the others. */
  async open(given: SwitchSettings): Promise<void> {
    const settings = settingsIn(given);
    const opened = await openSockets(settings, (packet, node) => {
      wakeAt(network!.receive(packet, node, performance.now()));
    });
    sockets = opened;
    network = new PacketNetwork({ nodes: settings.nodes, send: (packet) => opened.send(packet) });
  },
  setRules(rules: readonly PlacedRule[]): void {
    network!.setRules(rulesIn(rules), performance.now());
    sendDue();
  },
  counters: (): SwitchCounters => ({ ...network!.counters(), missed: sockets!.missed(), refused: sockets!.refused }),
};

export type SwitchMethods = typeof methods;

serve(methods);
