import { createServer } from 'node:net';
import { expect, test } from 'vitest';
import { placesFor } from './place.ts';
import { freePorts } from './ports.ts';

test('passes over ports that somebody listens at', async () => {
  const server = createServer();
  const first = await freePorts(1);
  await new Promise<void>((resolve) => server.listen(first + 1, '127.0.0.1', resolve));
  const draws = [first, first + 2];

  const found = await freePorts(2, () => draws.shift()!);
  server.close();

  expect(found).toBe(first + 2);
});

test('gives up where nothing is free', async () => {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as { readonly port: number };

  await expect(freePorts(1, () => port)).rejects.toThrow('found no 1 free ports in a row');
  server.close();
});

test('a program that always takes the same port has it alone', async () => {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as { readonly port: number };
  const dataOf = (index: number) => `d${index}`;
  const apart = { size: 2, hostOf: (index: number) => `10.0.0.${index + 1}` };

  await expect(placesFor({ size: 1 }, dataOf, port)).rejects.toThrow(`port ${port} is taken by another program`);
  await expect(placesFor({ size: 2 }, dataOf, port)).rejects.toThrow('with --env namespaces they can');
  expect((await placesFor(apart, dataOf, port)).map((place) => place.address())).toEqual([
    `10.0.0.1:${port}`,
    `10.0.0.2:${port}`,
  ]);
  server.close();
});
