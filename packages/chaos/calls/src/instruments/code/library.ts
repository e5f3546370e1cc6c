import type { SourceFrame } from '@qflow/adapters';
import type { DataLibrary } from '@qflow/core';
import { packageOf } from './manifests.ts';

const librariesByPackage = new Map<string, DataLibrary>([
  ['sqlalchemy', 'sqlalchemy'],
  ['@prisma/client', 'prisma'],
  ['typeorm', 'typeorm'],
  ['sequelize', 'sequelize'],
  ['@sequelize/core', 'sequelize'],
  ['drizzle-orm', 'drizzle'],
  ['knex', 'knex'],
  ['mongoose', 'mongoose'],
  // These send through Knex, but have other terms.
  ['bookshelf', 'sql'],
  ['@mikro-orm/core', 'sql'],
  ['@mikro-orm/knex', 'sql'],
]);

/** The functions through which Django, SQLAlchemy and Prisma send the text of a project. */
const sendsText = /^(?:_execute_query|exec_driver_sql|\$(?:query|execute)Raw\w*)$/;

function libraryOf({ file }: SourceFrame): DataLibrary | undefined {
  const name = packageOf(file)?.name ?? '';
  // A plain cursor passes only through `django/db/backends`.
  if (name === 'django') return file.includes('/django/db/models/') ? 'django' : undefined;
  return name.startsWith('@prisma/orm-') ? 'prisma-8' : librariesByPackage.get(name);
}

/** The library that has built a statement. @param frames those between the driver and the project's line, the innermost first */
export function libraryAmong(frames: readonly SourceFrame[]): DataLibrary {
  const inLibraries = frames.filter((frame) => libraryOf(frame) !== undefined);
  const entry = inLibraries.at(-1);
  if (entry === undefined || inLibraries.some((frame) => sendsText.test(frame.function ?? ''))) return 'sql';
  const library = libraryOf(entry)!;
  const isQueryMethod = ['typeorm', 'sequelize'].includes(library) && entry.function === 'query';
  return isQueryMethod ? 'sql' : library;
}

/** The library that manages the connection and its transactions, also where the project writes the statement itself. */
export function managerAmong(frames: readonly SourceFrame[]): DataLibrary {
  const ofFrame = (frame: SourceFrame) => (frame.file.includes('/django/db/') ? 'django' : libraryOf(frame));
  return frames.flatMap((frame) => ofFrame(frame) ?? []).at(-1) ?? 'sql';
}
