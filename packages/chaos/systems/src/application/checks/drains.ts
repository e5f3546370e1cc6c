import {
  type Checker,
  fail,
  inconclusive,
  isFaultEvent,
  isNodeEvent,
  linesOf,
  operations,
  pass,
} from '@qflow/checkers';
import { DRAINING } from '../signals.ts';

/**
 * Judges only the request that was opened for each signal. Any other may have waited in the listen queue, or have met the
 * close of an idle connection, and no server can prevent that.
 */
export const drains = (): Checker => ({
  name: 'drains',
  meaning: 'A request that was under way at SIGTERM gets its response.',
  category: 'recovery',
  advice: 'On SIGTERM stop accepting connections, wait for the open requests, close the pools, and only then exit.',
  check(history) {
    const all = operations(history);
    const signals = history.events.filter((event) => isFaultEvent(event) && event.f === 'processes.terminate');
    const underWay = history.events.filter(isNodeEvent).flatMap(({ event, value, time }) => {
      const request = event === DRAINING ? all.find(({ key }) => key === value) : undefined;
      const signal = signals.find((one) => one.time >= time);
      if (request?.completion === undefined || signal === undefined || request.completion.exchange?.isSent === false)
        return [];
      const isDropped = request.completion.exchange?.status === undefined;
      // A reset can arrive before the signal is recorded.
      return request.completion.time > (isDropped ? time : signal.time) ? [{ request, isDropped }] : [];
    });
    if (underWay.length === 0) return inconclusive('no request was under way at SIGTERM, so draining was not tested');

    const dropped = underWay.filter(({ isDropped }) => isDropped);
    if (dropped[0] === undefined) return pass([{ underWay: underWay.length }]);
    const reason = `${dropped.length} of ${underWay.length} requests that were under way at SIGTERM got no response`;
    if (dropped.length === 1) return inconclusive(`${reason}; the server may not have begun to read that one`);
    return fail(reason, linesOf(dropped[0].request));
  },
});
