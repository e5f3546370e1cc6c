import { createRequire } from 'node:module';
import imported from 'sinon';
import define from './mocks.js';

const builds = [imported, createRequire(import.meta.url)('sinon')];

define(
  (owner, name, value) => {
    const stub = builds.pop().stub(owner, name);
    stub.onFirstCall().returns(value);
    return () => stub.callCount;
  },
  (name, body, ms) => it(name, body).timeout(ms),
);
