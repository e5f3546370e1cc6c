import type { Cluster } from '../../cluster/cluster.ts';
import type { CommandHost } from '../../cluster/commands.ts';
import type { HealingOptions } from '../../cluster/healing.ts';
import type { HistoryRecorder } from '../../cluster/recorder.ts';

interface Additions {
  readonly cluster: Partial<Cluster>;
  readonly healing: Pick<HealingOptions, 'commands'>;
}

/** The additions that let faults run commands. The run makes them, so that no environment has to. */
export function withCommands(
  cluster: Cluster,
  host: CommandHost | undefined,
  history: Pick<HistoryRecorder, 'faultEvent'>,
): Additions {
  if (host === undefined) return { cluster: {}, healing: {} };
  const inRealTime = (work: Promise<void>): Promise<void> => cluster.clock.holdDuring?.(work) ?? work;
  return {
    cluster: { commands: host, uncared: () => cluster.uncared?.() ?? host.unwatched() },
    healing: {
      commands: {
        async register(undo, notAfterMs) {
          await inRealTime(host.register(undo, notAfterMs));
          // No control sees the effect that follows, so its undo stands for it in the history.
          const value = { fault: undo.fault ?? null, node: undo.on ?? null };
          history.faultEvent({ f: 'command', phase: 'invoked', value });
        },
        undo: (undo) => inRealTime(host.undo(undo)),
      },
    },
  };
}
