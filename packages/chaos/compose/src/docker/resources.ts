import {
  type ClusterNode,
  cpuExhausted,
  type Means,
  type MeansTable,
  memoryLimited,
  slowed,
  type Turns,
} from '@qflow/core';
import { hostClock } from '@qflow/host';
import type { Container } from './container.ts';
import type { Site } from './project.ts';

interface Stats {
  readonly memory_stats: {
    readonly usage?: number;
    readonly limit?: number;
    readonly stats?: Readonly<Record<string, number>>;
  };
  readonly cpu_stats: { readonly throttling_data: Readonly<Record<'periods' | 'throttled_periods', number>> };
}

const MEGABYTE = 2 ** 20;
/** Docker refuses a lower limit. */
const LEAST_BYTES = 6 * MEGABYTE;

/** Limits of CPU and memory by the container's cgroup, and slowness by its freezer. */
export function resourceFaults({ keeper, engine }: Site, containers: readonly Container[]): MeansTable {
  const of = ({ index }: ClusterNode): Container => containers[index]!;
  const stats = ({ id }: Container) =>
    keeper.call('send', [`GET /containers/${id}/stats?stream=false&one-shot=true`]) as Promise<Stats>;
  const periodsBefore = new Map<Container, number>();

  /** Without the file cache that the kernel can drop, as `docker stats` counts. */
  function heldBytes({ memory_stats: { usage = 0, stats: parts = {} } }: Stats): number {
    return usage - (parts.total_inactive_file ?? parts.inactive_file ?? 0);
  }

  function lasting<Level>(
    key: string,
    inject: (container: Container, level: Level, removed: AbortSignal) => Promise<void>,
  ): Means {
    const active = new Map<string, { readonly container: Container; readonly removal: AbortController }>();
    return {
      async apply(node, level: Level) {
        const removal = new AbortController();
        active.get(node.name)?.removal.abort();
        active.set(node.name, { container: of(node), removal });
        await inject(of(node), level, removal.signal);
      },
      async lift(name, begins) {
        const found = active.get(name);
        if (found === undefined) return;
        begins();
        found.removal.abort();
        await found.container.restore(key);
        active.delete(name);
      },
      on: async () => [...active.keys()],
    };
  }

  return {
    [slowed.name]: lasting('pause', async (container, turns: Turns, removed) => {
      // The turns end at the first error: the fault's removal, or the container's exit.
      pauseInTurns(container, turns, removed).catch(() => undefined);
    }),

    [cpuExhausted.name]: {
      ...lasting('cpu', async (container, { share }: { share: number }) => {
        // Docker refuses a quota beside `cpus`, and takes 0 as "no change".
        const { NanoCpus, CpuQuota, CpuPeriod } = container.original;
        const [field, core, before] =
          NanoCpus > 0 ? ['NanoCpus', 1e9, NanoCpus] : ['CpuQuota', CpuPeriod || 1e5, CpuQuota || -1];
        const limit = Math.min(Math.round(share * core), before > 0 ? before : Infinity);
        periodsBefore.set(container, (await stats(container)).cpu_stats.throttling_data.periods);
        await container.inject('cpu', ['update', { [field]: limit }], ['update', { [field]: before }]);
      }),
      /** The kernel counts periods only while it enforces a quota. */
      async account(node) {
        const { periods, throttled_periods: throttledPeriods } = (await stats(of(node))).cpu_stats.throttling_data;
        return { isLimited: periods > (periodsBefore.get(of(node)) ?? Infinity), periods, throttledPeriods };
      },
    },

    [memoryLimited.name]: {
      ...lasting('memory', async (container, { megabytes }: { megabytes: number }) => {
        const { Memory, MemorySwap, MemoryReservation } = container.original;
        // A limit cannot be removed, only raised to all that the engine has.
        const before = {
          Memory: Memory || engine.memoryBytes,
          MemorySwap: MemorySwap || 2 * engine.memoryBytes,
          MemoryReservation,
        };
        for (let margin = 0; ; margin += 1) {
          const wanted = Math.round(heldBytes(await stats(container)) + (megabytes + margin) * MEGABYTE);
          const bytes = Math.min(Math.max(LEAST_BYTES, wanted), before.Memory);
          // Unlimited swap stays, since an update cannot bring it back.
          const limit = {
            Memory: bytes,
            MemorySwap: MemorySwap < 0 ? MemorySwap : bytes,
            MemoryReservation: Math.min(MemoryReservation, bytes),
          };
          try {
            return await container.inject('memory', ['update', limit], ['update', before]);
          } catch (error) {
            // Cgroup v1 refuses a limit that the container has outgrown meanwhile.
            if (margin === 4) throw error;
          }
        }
      }),
      async account(node) {
        const found = await stats(of(node));
        const { limit = 0 } = found.memory_stats;
        const isLimited = limit > 0 && limit < engine.memoryBytes - MEGABYTE;
        return {
          held: Math.round(heldBytes(found) / MEGABYTE),
          limit: isLimited ? Math.round(limit / MEGABYTE) : null,
        };
      },
    },
  };
}

async function pauseInTurns(
  container: Container,
  { stoppedMs, runningMs }: Turns,
  removed: AbortSignal,
): Promise<void> {
  while (!removed.aborted) {
    await Promise.all([container.inject('pause', ['pause'], ['unpause']), hostClock.sleep(stoppedMs, removed)]);
    await Promise.all([container.restore('pause'), hostClock.sleep(runningMs, removed)]);
  }
}
