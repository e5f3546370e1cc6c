import type { RunReport } from '@qflow/runner';

type Conditions = NonNullable<NonNullable<RunReport['file']['configuration']>['conditions']>;

/** What a run came through, in words that can be counted: faults that began, and what else its world did to nodes. */
export function sufferedIn({ file, faults }: Pick<RunReport, 'file' | 'faults'>): ReadonlySet<string> {
  const began = faults.filter(({ injectedAtMs }) => injectedAtMs !== null).map(({ fault }) => fault);
  const conditions = file.configuration?.conditions ?? null;
  const ends = file.configuration?.endsQuietly === true ? ['no requests after the faults'] : [];
  const outage = file.configuration?.isOutage === true ? ['any number of nodes faulty at once'] : [];
  const bare = file.configuration?.endsBare === true ? ['a bare quorum in the end'] : [];
  const permanent = file.configuration?.siege === undefined ? [] : ['a fault that lasts to the end'];
  return new Set([
    ...began,
    ...ends,
    ...bare,
    ...permanent,
    ...outage,
    ...(conditions === null ? [] : worldly(conditions)),
  ]);
}

function worldly({ link, limits, machines, disks, clocks }: Conditions): readonly string[] {
  const is: Readonly<Record<string, boolean>> = {
    'late messages': (link?.delayMs ?? 0) > 0,
    'lost messages': (link?.loss ?? 0) > 0,
    'doubled messages': (link?.duplicate ?? 0) > 0,
    'reordered messages': (link?.reorder ?? 0) > 0,
    'repeated requests': (limits.repeats ?? 0) > 0,
    'rash clients': (limits.rashClients ?? 0) > 0,
    'links renewed by the dozen': limits.renewals !== undefined,
    'short horizons': limits.horizon !== undefined,
    'unusual settings': limits.knobs !== undefined,
    'deaths in the midst of a step': limits.lastCalls !== undefined,
    'slow machines': machines.some(({ stepMs }) => stepMs > 0),
    'small inboxes': machines.some(({ inboxBytes }) => inboxBytes !== null),
    'few descriptors': machines.some(({ descriptors }) => descriptors !== null),
    'few connections': machines.some(({ connections }) => connections !== null),
    'slow disks': disks.some(({ writeMs, syncMs }) => writeMs + syncMs > 0),
    'disks that fail now and then': limits.diskErrors !== undefined,
    'torn last records': disks.some(({ tearing }) => tearing > 0),
    'fast or slow clocks': clocks.some(({ rate }) => rate !== 1),
    'jumping clocks': clocks.some(({ jump }) => jump !== null),
  };
  return Object.keys(is).filter((name) => is[name]);
}
