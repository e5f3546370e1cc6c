import { it, mock } from 'node:test';
import define from './mocks.js';

define(
  (owner, name, value) => {
    const spy = mock.method(owner, name);
    spy.mock.mockImplementationOnce(() => value);
    return () => spy.mock.callCount();
  },
  (name, body, timeout) => it(name, { timeout }, body),
);
