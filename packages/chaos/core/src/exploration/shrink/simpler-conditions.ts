import type { Conditions } from '../../cluster/conditions.ts';

const parts = ['machines', 'disks', 'clocks'] as const;
const optionalLimits = ['diskErrors', 'repeats', 'rashClients', 'horizon', 'knobs', 'renewals'] as const;

/** What each value is where nothing is short, slow or wrong. */
const usual: Readonly<Record<string, number | null>> = {
  stepMs: 0,
  inboxBytes: null,
  descriptors: null,
  connections: null,
  workers: 4,
  stepMemoryBytes: null,
  writeMs: 0,
  syncMs: 0,
  tearing: 0,
  rate: 1,
  jump: null,
};

/** Each with one trouble less, whole kinds first, then one setting or node, then one value; or with half of one of a link's. */
export function simplerConditions(whole: Conditions): readonly Conditions[] {
  const { link } = whole;
  const kinds: Conditions[] = [
    ...(link === null ? [] : [{ ...whole, link: null }]),
    ...(whole.limits.linkQueueBytes === null ? [] : [{ ...whole, limits: { ...whole.limits, linkQueueBytes: null } }]),
    ...optionalLimits.flatMap((name) => {
      const { [name]: given, ...limits } = whole.limits;
      return given === undefined ? [] : [{ ...whole, limits }];
    }),
    ...parts.filter((part) => whole[part].length > 0).map((part) => ({ ...whole, [part]: [] })),
  ];
  const nodes = parts.flatMap((part) =>
    whole[part].length < 2
      ? []
      : whole[part].map((_, left): Conditions => ({ ...whole, [part]: whole[part].toSpliced(left, 1) })),
  );
  const values = parts.flatMap((part) =>
    whole[part].flatMap((one, place) =>
      Object.entries(one)
        .filter(([name, value]) => name in usual && value !== usual[name])
        .map(([name]): Conditions => {
          const simple = { ...one, [name]: usual[name] };
          return { ...whole, [part]: whole[part].map((other, at) => (at === place ? simple : other)) };
        }),
    ),
  );
  const calmer = Object.entries(link ?? {}).flatMap(([name, value]) =>
    [0, halved(value)]
      .filter((less) => less < value)
      .map((less): Conditions => ({ ...whole, link: { ...link!, [name]: less } })),
  );
  const turned = Object.entries(whole.limits.knobs ?? {});
  const knobs = (turned.length < 2 ? [] : turned).map(
    (_, left): Conditions => ({
      ...whole,
      limits: { ...whole.limits, knobs: Object.fromEntries(turned.toSpliced(left, 1)) },
    }),
  );
  return [...kinds, ...knobs, ...nodes, ...calmer, ...values];
}

/** Half, until it is not worth it. */
const halved = (value: number): number => (value < 0.001 ? 0 : Number((value / 2).toFixed(3)));
