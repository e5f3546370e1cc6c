import { type History, isFaultEvent } from '@qflow/checkers';
import type { DirectedLink } from '../../cluster/controls.ts';
import type { Span } from '../measured.ts';
import type { Traffic } from './traffic.ts';

interface FaultFields {
  readonly node?: string;
  readonly rule?: string;
  readonly links?: readonly DirectedLink[];
  readonly what?: { readonly status?: number };
}

const failures: Readonly<Record<string, Traffic['under']>> = {
  'processes.kill': 'down',
  'links.stall': 'silent',
  'links.refuse': 'refused',
  'links.response-loss': 'lossy',
  'links.http-truncation': 'lossy',
};
const removals = ['processes.restart', 'links.remove', 'healed'];

function failureOf(f: string, status = 0): Traffic['under'] | undefined {
  return status === 429 ? 'throttled' : status >= 500 ? 'error' : failures[f];
}

/** How and when the dependency of this link failed. Null unless that was the only fault, since another could explain the traffic. */
export function faultWindows(
  history: History,
  { from, to }: DirectedLink,
  atMs: (timeNs: number) => number,
): { readonly under: Traffic['under']; readonly windows: readonly Span[] } | null {
  const events = history.events
    .filter(isFaultEvent)
    .filter(({ phase }) => phase !== 'proved')
    .map(({ f, phase, time, value }) => ({
      ...(value as FaultFields),
      f: phase === 'healed' ? phase : f,
      atMs: atMs(time),
    }));
  const injections = events.filter(({ f }) => !removals.includes(f));
  const isOnLink = ({ node, links = [] }: FaultFields): boolean =>
    node === to ||
    (links.some((link) => link.from === from) && links.every((link) => link.from === to || link.to === to));
  const [under, ...others] = new Set(injections.map(({ f, what }) => failureOf(f, what?.status)));
  if (under === undefined || others.length > 0 || !injections.every(isOnLink)) return null;

  const windows = injections.flatMap(({ atMs: fromMs, rule }) => {
    const removal = events.find((event) => event.atMs > fromMs && removals.includes(event.f) && event.rule === rule);
    return removal === undefined ? [] : { fromMs, toMs: removal.atMs };
  });
  return { under, windows };
}
