import type { ProcessState } from '@qflow/core';
import type { Placement } from '@qflow/environments/containers';
import type { Keeper } from './keeper.ts';
import { SERVICE_LABEL } from './labels.ts';

/** The part of `docker inspect` that is read here. */
export interface Inspection {
  readonly Id: string;
  readonly Name: string;
  readonly Config: { readonly Labels: Readonly<Record<string, string>> };
  readonly HostConfig: Readonly<
    Record<'Memory' | 'MemorySwap' | 'MemoryReservation' | 'NanoCpus' | 'CpuQuota' | 'CpuPeriod', number>
  >;
  readonly Mounts: readonly {
    readonly Type: string;
    readonly Name?: string;
    readonly Destination: string;
    readonly RW?: boolean;
  }[];
  readonly State: {
    readonly Status: string;
    readonly Pid: number;
    readonly StartedAt: string;
    readonly ExitCode: number;
    readonly OOMKilled: boolean;
    readonly Health?: {
      readonly Status: string;
      readonly FailingStreak: number;
      readonly Log: readonly { readonly Output: string }[];
    };
  };
  readonly NetworkSettings: {
    readonly Ports: Readonly<
      Record<string, readonly { readonly HostIp: string; readonly HostPort: string }[] | null>
    > | null;
    readonly Networks: Readonly<
      Record<string, { readonly IPAddress: string; readonly GlobalIPv6Address: string; readonly Gateway?: string }>
    > | null;
  };
}

export const inspect = (keeper: Keeper, container: string): Promise<Inspection> =>
  keeper.call('send', [`GET /containers/${container}/json`]) as Promise<Inspection>;

export const serviceOf = ({ Config }: Inspection): string =>
  Config.Labels[SERVICE_LABEL] ?? Config.Labels['com.docker.compose.service'] ?? '';

export const stateOf = ({ State: { Status } }: Inspection): ProcessState =>
  Status === 'running' || Status === 'paused' ? Status : 'gone';

export function placementOf(container: Inspection): Placement | null {
  const addresses = Object.entries(container.NetworkSettings.Networks ?? {}).flatMap(([network, found]) =>
    [found.IPAddress, found.GlobalIPv6Address].filter(Boolean).map((address) => ({ network, address })),
  );
  return stateOf(container) === 'gone' || addresses.length === 0
    ? null
    : { incarnation: container.State.StartedAt, addresses };
}

/** The port on the engine's loopback. One that Docker chose changes at each start. */
export const publishedPortOf = ({ NetworkSettings }: Inspection, port: number | undefined): string | undefined =>
  NetworkSettings.Ports?.[`${port}/tcp`]?.find(({ HostIp }) => ['127.0.0.1', '0.0.0.0'].includes(HostIp))?.HostPort;
