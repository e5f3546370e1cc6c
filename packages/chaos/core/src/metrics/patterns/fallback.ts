import { groupBy } from '../../groups.ts';
import { absent, type Finding, notObserved, present } from './finding.ts';
import { encloses, lengthOf, type Request, startedIn, type Traffic, within } from './traffic.ts';

const MIN_REQUESTS = 5;

/** Whether requests that normally wait for the dependency are served without it. */
export function fallback(traffic: Traffic): Finding | null {
  const [window] = traffic.windows;
  if (traffic.under === 'lossy') return null;
  if (traffic.requests.length === 0) return notObserved('the caller gets no requests from the workload');

  // Later requests may just outlast the fault.
  const early = startedIn({ ...window, toMs: window.fromMs + lengthOf(window) / 2 }, traffic.requests);
  const operations = [...groupBy(early, ({ f }) => f)].filter(([, all]) => all.length >= MIN_REQUESTS);
  // "Not found" is no fallback for a read that used to find its item.
  const findsItems = startedIn(traffic.baseline, traffic.requests).some(({ f, isEmpty }) => f === 'read' && !isEmpty);
  const servedOf = (all: readonly Request[]) =>
    within(window, all).filter(({ isServed, isEmpty }) => isServed && !(isEmpty && findsItems)).length;
  const saved = operations.filter(([name, all]) => servedOf(all) >= 0.9 * all.length && usesDependency(traffic, name));
  const lost = operations.filter(([, all]) => all.filter(({ isServed }) => !isServed).length >= all.length / 2);
  const counted = [...saved, ...lost].flatMap(([, all]) => all);
  if (counted.length === 0) {
    const isHeld = operations.some(([, all]) => within(window, all).length <= all.length / 2);
    if (early.some(({ isEmpty }) => isEmpty && findsItems)) return notObserved('reads found nothing during the fault');
    return notObserved(
      isHeld ? 'requests waited until the dependency was back' : 'no request is seen to need the dependency',
    );
  }

  const names = (some: typeof operations) =>
    some
      .map(([name]) => name)
      .sort()
      .join(' and ');
  const parts = [saved.length > 0 && `${names(saved)} served without it`, lost.length > 0 && `none for ${names(lost)}`];
  return (saved.length > 0 ? present : absent)(parts.filter(Boolean).join('; '), counted.length, {
    served: servedOf(counted),
  });
}

/** In the baseline, most of these requests enclose a call that no request of another operation can have caused. */
function usesDependency({ baseline, requests, calls }: Traffic, operation: string): boolean {
  const before = startedIn(baseline, requests);
  const own = before.filter(({ f }) => f === operation);
  const ownCalls = within(baseline, calls).filter(
    (call) => !before.some((other) => other.f !== operation && encloses(other, call)),
  );
  const calling = own.filter((request) => ownCalls.some((call) => encloses(request, call)));
  return calling.length >= Math.max(MIN_REQUESTS, own.length / 2);
}
