import { adapterCompliance } from '../compliance.ts';
import { project } from './environments.ts';

adapterCompliance('Django 5 with its runner and psycopg', () =>
  project('django-cards', 'quick', 'django test --settings settings cards.tests', 'postgres'),
);
