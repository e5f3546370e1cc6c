import {
  type Checker,
  fail,
  type History,
  inconclusive,
  isFaultEvent,
  linesOf,
  type Operation,
  operations,
  pass,
} from '@qflow/checkers';
import { REFUSED } from '@qflow/core';
import { isWrite, readsOf } from '../application.ts';
import { settlementIn } from '../settle.ts';

const SHARE = 0.95;

/** For an experiment whose faults all hit this service. Each kind of request is judged alone. */
export const without = (service: string, kinds: readonly ('read' | 'write')[]): Checker => ({
  name: 'without',
  meaning: '95 % of the promised requests are served while that service is faulty.',
  category: 'liveness',
  advice: (evidence) =>
    evidence.some(({ cause }) => cause === 'timeout')
      ? `Give every call to ${service} a short timeout, and go on without it. Switch off any queue in which its client holds calls until it reconnects.`
      : `Catch the errors of every call to ${service}, and go on without it.`,
  check(history) {
    const all = operations(history);
    const isServed = servedIn(all);
    const falls = (sent: readonly Operation[]): boolean => sent.filter(isServed).length < SHARE * sent.length;
    const starvation = settlementIn(history)?.starvation ?? null;

    const verdicts = kinds.map((kind) => {
      const windows = faultWindows(history).map(([fromNs, toNs]) =>
        all.filter(
          (one) =>
            (kind === 'read' ? one.f === kind : isWrite(one)) &&
            one.invocation.time >= fromNs &&
            one.invocation.time < toNs,
        ),
      );
      const sent = [...new Set(windows.flat())];
      if (sent.length === 0) return inconclusive(`no ${kind} was sent while ${service} was faulty`);
      if (!falls(sent)) return pass([{ kind, sent: sent.length, served: sent.filter(isServed).length }]);
      const failed = sent.filter((one) => !isServed(one));
      const reason = `${failed.length} of ${sent.length} ${kind}s were not served while ${service} was faulty`;
      // A starved host explains timeouts, unless they come with every fault.
      const hasErrors = falls(sent.filter(({ completion }) => completion?.exchange?.status !== undefined));
      if (starvation === null || hasErrors || windows.every(falls)) return fail(reason, linesOf(failed[0]!));
      return inconclusive(`${reason}, but the host was starved (${starvation})`);
    });
    const worst =
      verdicts.find(({ verdict }) => verdict === 'fail') ?? verdicts.find(({ verdict }) => verdict !== 'pass');
    return worst ?? pass(verdicts.flatMap((one) => (one.verdict === 'pass' ? (one.measured ?? []) : [])));
  },
});

/** A 404 serves nobody once the item has been seen. */
function servedIn(all: readonly Operation[]): (operation: Operation) => boolean {
  const seen = all.filter(({ f, result }) => f === 'read' && typeof result === 'string');
  const firstSeenAt = new Map(
    seen.toReversed().map(({ key, value, completedAt }) => [`${key} ${readsOf(value)}`, completedAt]),
  );
  return ({ f, outcome, key, value, invokedAt, completion }) =>
    completion?.error === REFUSED ||
    (outcome === 'ok' &&
      (f !== 'read' ||
        Number(completion?.exchange?.status) < 400 ||
        invokedAt < (firstSeenAt.get(`${key} ${readsOf(value)}`) ?? Infinity)));
}

function faultWindows({ events }: History): readonly (readonly [fromNs: number, toNs: number])[] {
  const changes = events.filter(isFaultEvent).filter(({ phase }) => phase !== 'invoked');
  return changes.flatMap(({ f, phase, time }, place) => {
    const next = changes.slice(place + 1).find((change) => change.f === f);
    return phase === 'proved' && next?.phase === 'healed' ? [[time, next.time] as const] : [];
  });
}
