import { createRequire } from 'node:module';

const send = createRequire(`${process.cwd()}/vitest/`)('./card.js');

test('redeem', () => send('redeem'));
