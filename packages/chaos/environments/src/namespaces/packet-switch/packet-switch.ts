import type { ProcessIdentity } from '@qflow/core';
import { channelTo, entryFile, spawnProcess } from '@qflow/host/programs';
import type { SwitchMethods } from './main.ts';
import type { SwitchCounters, SwitchSettings } from './messages.ts';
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
  const { child, identity } = await spawnProcess({
    executable: executable!,
    arguments: words,
    environment: {},
    ...(mark === undefined ? {} : { mark }),
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
  });

  const { call, close } = channelTo<SwitchMethods>(child, {
    failure: (reason) => new PacketSwitchFailed(`The packet switch refuses: ${reason}.`),
  });

  try {
    await call('open', settings);
  } catch (error) {
    await close();
    throw error;
  }
  return {
    process: identity,
    setRules: (rules) =>
      call(
        'setRules',
        rules.map((rule) => ({ ...rule, seed: rule.seed + seed })),
      ),
    counters: () => call('counters'),
    close,
  };
}
