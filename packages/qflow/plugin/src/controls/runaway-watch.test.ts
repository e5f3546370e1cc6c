import { expect, test } from 'vitest';
import { watchRunaways } from './runaway-watch.ts';

function watched() {
  const watch = watchRunaways();
  watch.expect('bad', 'stranger');
  const say = (node: string, event: string, value: { readonly execution?: string; readonly flow?: string } = {}) =>
    watch.note({ node, event, value });
  return { watch, say };
}

test('an execution is under way from the first node that says so to the first that says its end', () => {
  const { watch, say } = watched();
  for (const node of ['n1', 'n2']) {
    say(node, 'execution-started', { execution: 'x', flow: 'bad' });
    say(node, 'execution-started', { execution: 'y', flow: 'marks' });
  }
  expect(watch.underWay('stranger')).toEqual(['x']);

  say('n1', 'execution-ended', { execution: 'x' });
  // A node that lags behind.
  say('n3', 'execution-started', { execution: 'x', flow: 'bad' });
  say('n3', 'step-started', { execution: 'x' });
  expect(watch.seen('stranger')).toMatchObject({ underWay: 0, begun: new Set() });
});

test('the most steps that a node had at one time are counted, and those of its life before are not', () => {
  const { watch, say } = watched();
  for (const execution of ['x', 'y', 'z']) {
    say('n1', 'execution-started', { execution, flow: 'bad' });
  }
  say('n1', 'step-started', { execution: 'x' });
  say('n1', 'step-finished', { execution: 'x' });
  say('n1', 'step-started', { execution: 'y' });
  say('n1', 'started');
  say('n1', 'step-started', { execution: 'z' });
  say('n2', 'step-started', { execution: 'x' });
  say('n2', 'step-started', { execution: 'y' });

  expect(watch.seen('stranger')).toEqual({
    underWay: 3,
    begun: new Set(['bad']),
    mostAtOnce: new Map([
      ['n1', 1],
      ['n2', 2],
    ]),
  });
  expect(watch.seen('somebody else')).toEqual({ underWay: 0, begun: new Set(), mostAtOnce: new Map() });
});
