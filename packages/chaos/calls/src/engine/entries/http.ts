import type { Status } from '../../instruments/effects/status.ts';

const meanings: Readonly<Record<number, Status['meaning']>> = {
  0: 'error',
  401: 'denied',
  403: 'denied',
  404: 'absent',
  408: 'busy',
  409: 'busy',
  410: 'gone',
  423: 'busy',
  424: 'busy',
  429: 'busy',
  503: 'unavailable',
};

/** @param code 0 without a response */
export function httpStatus(code: number, isTimeout = false): Status {
  const ofClass = code < 300 ? 'ok' : code < 400 ? 'elsewhere' : code < 500 ? 'invalid' : 'error';
  return {
    code,
    meaning: isTimeout ? 'timeout' : (meanings[code] ?? ofClass),
    ...(code === 429 && { isThrottled: true }),
  };
}
