import { createRequire } from 'node:module';
import { vi } from 'vitest';

createRequire(import.meta.url)('./mocks.js')((owner, name, value) => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'setInterval', 'Date', 'performance', 'hrtime'] });
  const spy = vi.spyOn(owner, name).mockReturnValueOnce(value);
  return () => spy.mock.calls.length;
});
