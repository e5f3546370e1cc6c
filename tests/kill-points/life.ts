import type { Capability, Fault, FaultData } from '@qflow/core';
import { faultCatalogue, faultFrom } from '@qflow/plugin';

/** How a fault breaks its contract, where it does: it throws, hangs or lies once the harm is done. */
export type Misbehaviour = 'throws' | 'hangs' | 'lies';

/** One fault from its deployment to the end of its cluster, as the kill points count it. */
export interface Life {
  readonly name: string;
  /** Null: nothing is harmed, and what is counted is deploying (or attaching to) and leaving a cluster. */
  readonly fault: FaultData | null;
  /** The victim stops itself at an event first. */
  readonly isArmed: boolean;
  /** The nodes run before and afterwards; otherwise the run starts them, and they end with it. */
  readonly isAttached: boolean;
  readonly misbehaviour: Misbehaviour | null;
}

const nodes: Fault['nodes'] = { names: ['n1'] };

/** Kinds that the tiny nodes cannot live through, and why; they undo what another kind undoes. */
const unlived: Readonly<Record<string, string>> = {
  relapse: 'a tiny node says nothing as it starts, so it cannot be armed before; undone as a crash is',
  flood: 'a tiny node has no port to flood its links from, so nothing proves it; undone as a fault of messages is',
  replace: 'a tiny node has no keys; undone as a wiped disk is',
  'remove-member': 'the same',
  'runaway-steps': 'a tiny node runs no flows, and nobody starts any once the framework is gone',
  'busy-steps': 'the same',
  'power-failure': 'a tiny node is on no FUSE disk; the file server ends with the cluster',
  'fill-store': 'the same',
  'disk-error': 'the same',
  'crash-points': 'the same',
  'corrupt-files': 'the same',
  'refuse-connections': 'a tiny node calls no dependency; undone as a partition is',
  'lose-responses': 'the same',
  'http-error': 'the same',
  'truncate-responses': 'the same',
};

const sound = { isArmed: false, isAttached: false, misbehaviour: null } as const;

/** Every kind of fault in every variant, as data. Grows with the catalogue. */
function everyFault(): readonly (Pick<Life, 'name'> & { readonly fault: FaultData })[] {
  const kinds = Object.keys(faultCatalogue).filter((kind) => !Object.hasOwn(unlived, kind));
  return kinds.flatMap((kind) =>
    examplesOf(kind as keyof typeof faultCatalogue).map((options) => ({
      name: [kind, ...Object.entries(options).map(([name, value]) => (name === 'how' ? value : name))].join(' '),
      fault: { kind, nodes, ...options } as FaultData,
    })),
  );
}

export function harmsLinks({ fault }: Life): boolean {
  return fault !== null && faultFrom(fault).needs.some((need) => need.startsWith('links.'));
}

/** Over the proxies that users have: where links are harmed, and where a node comes to them, or back. */
export const isOverProxies = (life: Life): boolean =>
  life.fault === null || life.fault.kind === 'restart' || harmsLinks(life);

const examplesOf = (kind: keyof typeof faultCatalogue): readonly object[] =>
  (faultCatalogue[kind] as { readonly examples?: readonly object[] }).examples ?? [{}];

/** What may be done to nodes that the run starts, and to those that it attaches to. */
export interface Offered {
  readonly deployed: readonly Capability[];
  readonly attached: readonly Capability[];
}

export function lives(offered: Offered): readonly Life[] {
  const offeredBy = (offers: readonly Capability[]) =>
    everyFault().filter(({ fault }) => faultFrom(fault).needs.every((need) => offers.includes(need)));
  const faults = offeredBy(offered.deployed);
  const attachable = offeredBy(offered.attached);
  const pause = { kind: 'pause', nodes } as FaultData;
  const misbehaving = (['throws', 'hangs', 'lies'] as const).flatMap((misbehaviour) =>
    [false, true].map((isAttached): Life => {
      const name = `${isAttached ? 'attached ' : ''}pause that ${misbehaviour}`;
      return { ...sound, name, fault: pause, isAttached, misbehaviour };
    }),
  );
  return [
    { ...sound, name: 'no fault', fault: null },
    ...faults.map((one) => ({ ...sound, ...one })),
    { ...sound, name: 'armed crash', fault: { kind: 'crash', nodes } as FaultData, isArmed: true },
    { ...sound, name: 'attached', fault: null, isAttached: true },
    ...attachable.map(({ name, fault }) => ({ ...sound, name: `attached ${name}`, fault, isAttached: true })),
    ...misbehaving,
  ];
}
