import { adapterCompliance } from '../compliance.ts';
import { shop } from './shop.ts';

adapterCompliance('node:test, supertest, Express 5, pg', () =>
  shop('node --test compliance/cards.spec.js', { packages: 'quick' }),
);
