import { expect, test } from 'vitest';
import type { OwnStore } from '../contract.ts';
import { storeVariables } from './store-variables.ts';

const stores: readonly OwnStore[] = [
  { name: 'mongo', protocol: 'mongodb', proxiedPort: 3, directPort: 13, user: '' },
  { name: 'db', protocol: 'postgres', proxiedPort: 1, directPort: 11, user: 'postgres' },
  { name: 'redis', protocol: 'redis', proxiedPort: 2, directPort: 12, user: '' },
];

test.each([
  ['DATABASE_URL', 'sqlite:///dev.db', 'postgresql://postgres@127.0.0.1:1/app_test'],
  ['DATABASE_URL', 'mysql://prod/shop', 'postgresql://postgres@127.0.0.1:1/app_test'],
  [
    'DIRECT_URL',
    'postgres://me:p@/ss@prod:6543/shop?sslmode=require&schema=s',
    'postgres://me@127.0.0.1:1/shop?schema=s',
  ],
  ['DSN', 'postgresql+asyncpg:///shop?host=/run/postgresql', 'postgresql+asyncpg://postgres@127.0.0.1:1/shop'],
  ['DSN', 'postgres://$USER:x@db/shop', 'postgres://postgres@127.0.0.1:1/shop'],
  ['BROKER', 'rediss://:secret@prod/4', 'redis://127.0.0.1:2/4'],
  ['MONGO', 'mongodb+srv://me:secret@prod/shop?w=1', 'mongodb://127.0.0.1:3/shop'],
  ['HOME_PAGE', 'https://example.com/', undefined],
])('%s=%s becomes %s', (name, value, url) => {
  expect(storeVariables({ [name]: value }, stores).get(name)?.url).toBe(url);
});

test('the role of a URL has to exist beforehand, unless the tests could create it as postgres', () => {
  const APP_URL = 'postgres://shop:secret@db/shop';

  expect(storeVariables({ APP_URL }, stores).get('APP_URL')?.user).toBe('shop');
  expect(storeVariables({ APP_URL, ADMIN_URL: 'postgres://postgres@db/shop' }, stores).get('APP_URL')).toMatchObject({
    user: undefined,
    url: 'postgres://shop@127.0.0.1:1/shop',
  });
});
