import type { CaseStep } from '@qflow/core';
import { traitsOf } from '@qflow/protocols';
import type { Reply } from '@qflow/systems';
import type { Words } from '../harness/words.ts';
import { brief, type Point } from '../trace/point.ts';

type Lane = CaseStep['lane'];

/** A longer run of calls shows only those that matter. */
const SHORT_RUN = 6;
const MOST_SHOWN = 10;

export const requestStep = (lane: Lane, { outcome }: Reply, words: Words): CaseStep => ({
  lane,
  kind: 'request',
  text: words.labelled(String(outcome.exchange?.request)),
});

export const responseStep = (lane: Lane, { outcome }: Reply, words: Words): CaseStep => ({
  lane,
  kind: 'response',
  text: words.labelled(String(outcome.exchange?.response)),
});

export function callSteps(
  calls: readonly Point[],
  laneOf: (call: Point) => Lane,
  matters: (call: Point) => boolean,
): readonly CaseStep[] {
  const telling = calls.filter(
    (call) => calls.length <= SHORT_RUN || call.isDurable || call.outcome !== 'ok' || matters(call),
  );
  const shown = new Set(
    telling.filter((_, place) => place < MOST_SHOWN / 2 || place >= telling.length - MOST_SHOWN / 2),
  );
  let hidden = 0;
  return calls.flatMap((call, place): CaseStep[] => {
    const lane = laneOf(call);
    hidden = shown.has(call) ? 0 : hidden + 1;
    const next = calls[place + 1];
    if (hidden > 0 && next !== undefined && !shown.has(next) && laneOf(next) === lane) return [];
    const count = hidden;
    hidden = 0;
    if (count > 1) return [{ lane, kind: 'note', text: `${count} other calls` }];
    const text = `${brief(call)}${remarkOn(call)}${call.isOfJob ? ` (by ${call.caller})` : ''}`;
    return [{ lane, kind: 'call', to: call.dependency, text }];
  });
}

function remarkOn({ outcome, isEmpty, kind, protocol }: Point): string {
  if (outcome !== 'ok') return ' (fails)';
  return isEmpty && traitsOf(protocol).effect === 'stores' && (kind === 'read' || kind === 'write')
    ? ' (finds nothing)'
    : '';
}
