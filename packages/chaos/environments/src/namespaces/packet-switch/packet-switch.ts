import { createInterface } from 'node:readline';
import type { ProcessIdentity } from '@qflow/core';
import { entryFile, spawnProcess } from '@qflow/host';
import type { SwitchCounters, SwitchReply, SwitchRequest, SwitchSettings } from './messages.ts';
import type { PlacedRule } from './rule-on-pair.ts';

export interface PacketSwitchSettings extends SwitchSettings {
  /** Before the words of the command: where it runs, as `enterSwitch` of a wire says. Default: where this process runs. */
  readonly enter?: readonly string[];
  /** The deployment that its process belongs to. */
  readonly mark?: string;
  /** Decides every draw, together with the seed of each rule. Default: 0 */
  readonly seed?: number;
}

/** The network between the nodes of a wire, in a process of its own. */
export interface PacketSwitch {
  readonly process: ProcessIdentity;
  /**
   * From now on these rules are in force, on all links at once, and no others. A rule that was there already, wholly the same, goes
   * on as it was. What waited for one that is gone goes on.
   * @throws PacketSwitchFailed for what is no rule, or a link that is none; then nothing has changed
   */
  setRules(rules: readonly PlacedRule[]): Promise<void>;
  counters(): Promise<SwitchCounters>;
  /** Ends it, and what waited in it. Idempotent. */
  close(): Promise<void>;
}

/** The switch cannot be, or cannot do what it is told. */
export class PacketSwitchFailed extends Error {
  override readonly name = 'PacketSwitchFailed';
}

type Ask = SwitchRequest extends infer Request ? (Request extends unknown ? Omit<Request, 'id'> : never) : never;

/** Resolves once it listens. @throws PacketSwitchFailed */
export async function startPacketSwitch({
  enter = [],
  mark,
  seed = 0,
  ...settings
}: PacketSwitchSettings): Promise<PacketSwitch> {
  const [executable, ...words] = [
    ...enter,
    process.execPath,
    entryFile(import.meta.url, 'namespaces/packet-switch/main.js'),
  ] as const;
  const { child, identity, exited } = await spawnProcess({
    executable: executable!,
    arguments: words,
    environment: {},
    ...(mark === undefined ? {} : { mark }),
    stdio: ['pipe', 'pipe', 'inherit'],
  });

  const waiting = new Map<number, (reply: SwitchReply) => void>();
  let asked = 0;
  let hasEnded = false;
  createInterface({ input: child.stdout! }).on('line', (line) => {
    const reply = JSON.parse(line) as SwitchReply;
    waiting.get(reply.id ?? -1)?.(reply);
  });
  // It may be gone while it is asked.
  child.stdin!.on('error', () => undefined);
  const ended: SwitchReply = { id: null, reply: 'failed', reason: 'its process has ended' };
  void exited.then(() => {
    hasEnded = true;
    for (const settle of waiting.values()) {
      settle(ended);
    }
  });

  async function ask(request: Ask): Promise<SwitchReply> {
    asked += 1;
    const id = asked;
    const reply = await new Promise<SwitchReply>((resolve) => {
      if (hasEnded) {
        resolve(ended);
        return;
      }
      waiting.set(id, resolve);
      child.stdin!.write(`${JSON.stringify({ id, ...request })}\n`);
    });
    waiting.delete(id);
    if (reply.reply === 'failed') {
      throw new PacketSwitchFailed(`The packet switch refuses: ${reply.reason}.`);
    }
    return reply;
  }

  async function close(): Promise<void> {
    child.stdin!.end();
    await exited;
  }

  try {
    await ask({ ask: 'open', settings });
  } catch (error) {
    await close();
    throw error;
  }
  return {
    process: identity,
    async setRules(rules) {
      await ask({ ask: 'set-rules', rules: rules.map((rule) => ({ ...rule, seed: rule.seed + seed })) });
    },
    async counters() {
      const reply = await ask({ ask: 'counters' });
      if (reply.reply !== 'counters') {
        throw new PacketSwitchFailed(`The packet switch says "${reply.reply}" when asked for counters.`);
      }
      return reply.counters;
    },
    close,
  };
}
