test('skips itself', ({ skip }) => skip());
test.skip('is skipped', () => {});
describe.skip('a skipped group', () => test('is skipped', () => {}));

describe('a broken group', () => {
  beforeAll(() => Promise.reject(new Error('no set-up')));
  test('does not run', () => {});
});
