import { groupBy } from '../../groups.ts';
import { absent, type Finding, median, notObserved, present, typical } from './finding.ts';
import {
  hasFailed,
  isDecoded,
  lengthOf,
  promptMs,
  startedIn,
  type TimedCall,
  type Traffic,
  within,
} from './traffic.ts';

/** The attempts at one call, of which the first failed. */
type Chain = readonly TimedCall[];

const MIN_BASELINE_CALLS = 10;
const MIN_CHAINS = 3;
/** A failure this close to the end of the record may still have been retried. */
const SETTLED_MS = 2_000;
const SHOWN_BACKOFFS = 5;

/** Whether the caller sends a failed call again, how often, and after which pauses. */
export function retries(traffic: Traffic): Finding | null {
  const { under, protocol } = traffic;
  // An attempt that gets no connection, or not past the handshake, cannot be recognised.
  if (under === 'down' || under === 'refused' || (under === 'silent' && protocol !== 'http')) return null;
  if (!isDecoded(traffic)) return notObserved('the calls are encrypted, or of an unknown protocol');

  const chains = chainsOf(traffic);
  const retried = [...groupBy(chains, ([first]) => first!.kind).values()].flatMap((ofKind) => {
    const repeated = ofKind.filter(({ length }) => length > 1);
    return repeated.length >= Math.max(2, ofKind.length / 2) ? repeated : [];
  });
  if (retried.length > 0) return ofChains(traffic, retried);

  const byRate = ofRate(traffic);
  if (byRate?.state === 'present') return byRate;
  if (chains.some(({ length }) => length > 1)) return notObserved('too few failed calls came again to tell');
  const dropped = chains.filter((chain) => isGivenUp(traffic, chain)).length;
  if (dropped >= MIN_CHAINS)
    return absent(`none of ${dropped} failed calls came again unchanged`, dropped, { retries: 0 });
  return byRate ?? notObserved('too few failed calls can be told from new ones');
}

/** A repetition is a retry only for a kind of call that never repeats without a fault. */
function chainsOf({ calls, requests, baseline }: Traffic): readonly Chain[] {
  // The workload repeats its reads. A cache hides that, but only until the calls fail.
  const before = startedIn(baseline, requests);
  const followsRead = (call: TimedCall) => before.findLast(({ fromMs }) => fromMs <= call.fromMs)?.f === 'read';
  const known = calls.filter(({ isSetup, request }) => !isSetup && request !== 0);
  const unique = [...groupBy(startedIn(baseline, known), ({ kind }) => kind)]
    .filter(
      ([, all]) => all.length >= MIN_BASELINE_CALLS && new Set(all.map(({ request }) => request)).size === all.length,
    )
    .filter(([, all]) => all.filter(followsRead).length < all.length / 3)
    .map(([kind]) => kind);
  return [...groupBy(known, ({ request }) => request).values()]
    .filter(([first]) => unique.includes(first!.kind) && hasFailed(first!))
    .map((equal) => {
      const last = equal.findIndex((call) => !hasFailed(call));
      return last < 0 ? equal : equal.slice(0, last + 1);
    });
}

const isGivenUp = ({ endMs }: Traffic, chain: Chain): boolean =>
  hasFailed(chain.at(-1)!) && endMs - chain.at(-1)!.toMs > Math.max(SETTLED_MS, 3 * (pausesMs(chain).at(-1) ?? 0));

const pausesMs = (chain: Chain): readonly number[] =>
  chain.slice(1).map(({ fromMs }, place) => Math.max(0, fromMs - chain[place]!.toMs));

function ofChains(traffic: Traffic, chains: readonly Chain[]): Finding {
  const most = Math.max(...chains.map(({ length }) => length - 1));
  const isLimit = chains.filter((chain) => chain.length > most && isGivenUp(traffic, chain)).length >= 2;
  const pauses = chains.map(pausesMs);
  const steps = Array.from({ length: Math.min(most, SHOWN_BACKOFFS) }, (_, step) =>
    pauses.flatMap((all) => all[step] ?? []),
  );
  const backoff = `${steps.map(typical).join(', ')}${most > SHOWN_BACKOFFS ? ', …' : ''}`;
  return present(`${isLimit ? '' : 'at least '}${most}, after ${backoff}`, chains.length, {
    [isLimit ? 'retries' : 'retriesAtLeast']: most,
    backoffMs: steps.map(median),
  });
}

/** Where attempts cannot be matched up, retries still multiply the calls for each request. */
function ofRate(traffic: Traffic): Finding | null {
  const { calls, requests, baseline, under } = traffic;
  const [window] = traffic.windows;
  if (under !== 'error') return null;
  const late = { fromMs: window.fromMs + lengthOf(window) / 2, toMs: window.toMs };
  const [failed = []] = [...groupBy(startedIn(late, calls), ({ kind }) => kind).values()].sort(
    (one, other) => other.length - one.length,
  );
  const usual = startedIn(baseline, calls).filter(({ kind }) => kind === failed[0]?.kind).length;
  const [before, during] = [within(baseline, requests), startedIn(late, requests)];
  // A call that a cache usually saves gets more frequent without any retry.
  const isRegular = usual >= 0.9 * (before.length / groupBy(before, ({ f }) => f).size);
  const isSameLoad = during.length / lengthOf(late) >= (0.8 * before.length) / lengthOf(baseline);
  if (usual < MIN_BASELINE_CALLS || !isRegular || !isSameLoad) return null;

  const callFactor = Math.round((10 * (failed.length / during.length)) / (usual / before.length)) / 10;
  if (callFactor >= 1.5)
    return present(`${callFactor} times the usual calls; backoff not observed`, failed.length, { callFactor });
  const mostMs = promptMs(traffic);
  return Math.abs(callFactor - 1) < 0.15 && during.every((request) => lengthOf(request) < mostMs)
    ? absent('none: no more calls than usual', failed.length, { callFactor })
    : null;
}
