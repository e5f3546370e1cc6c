import { expect, test } from 'vitest';
import { librariesIn } from './sidecar-image.ts';

test('a library from a folder of its own goes beside the C library', () => {
  const listing = `
    linux-vdso.so.1 (0x00007f862ef06000)
    libatomic.so.1 => /usr/local/lib64/libatomic.so.1 (0x00007f8627bea000)
    libc.so.6 => /lib/x86_64-linux-gnu/libc.so.6 (0x00007f862761e000)
    /lib64/ld-linux-x86-64.so.2 (0x00007f862ef08000)`;

  expect(librariesIn(listing)).toEqual([
    ['/usr/local/lib64/libatomic.so.1', '/lib/x86_64-linux-gnu/libatomic.so.1'],
    ['/lib/x86_64-linux-gnu/libc.so.6', '/lib/x86_64-linux-gnu/libc.so.6'],
    ['/lib64/ld-linux-x86-64.so.2', '/lib64/ld-linux-x86-64.so.2'],
  ]);
});

test('the loader gets the path that the program asks for', () => {
  const listing = `
    libc.so.6 => /usr/lib/libc.so.6 (0x00007f862761e000)
    /lib64/ld-linux-x86-64.so.2 => /usr/lib64/ld-linux-x86-64.so.2 (0x00007f862ef08000)`;

  expect(librariesIn(listing)).toContainEqual(['/usr/lib64/ld-linux-x86-64.so.2', '/lib64/ld-linux-x86-64.so.2']);
});

test('a static program has no libraries', () => {
  expect(librariesIn('\tstatically linked\n')).toEqual([]);
});
