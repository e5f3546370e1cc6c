import type { Internal } from '../hooks/wrap.ts';

/**
 * Under nock 15, @mswjs/interceptors "connects" each socket on a handle that reaches no network. For a call that no mock answers,
 * it connects a second socket, and the first then writes to the handle of that one.
 */
export const isMockSocket = (socket: object, options: Internal): boolean =>
  options?.lookup?.name === 'mockLookup' &&
  Object.getOwnPropertySymbols(socket).some(({ description }) => description === 'kPatched');
