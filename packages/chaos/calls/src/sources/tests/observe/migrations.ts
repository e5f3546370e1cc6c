import type { TracedCall } from '@qflow/core';

/** The tables in which Alembic, Prisma, Knex, TypeORM, Sequelize, Drizzle, Flyway, Liquibase and their likes list what they have applied. */
const LISTS_MIGRATIONS = /migration|alembic_version|sequelizemeta|aerich|schema_history|databasechangelog|goose_db/i;
/** Quicker migrations cost less than the restart for their copy. */
const LEAST_MS = 2_000;

/**
 * Tells from the calls when a database is as a tool for migrations has left it. On a copy of it, that tool finds nothing to do.
 *
 * `alembic upgrade head` creates its tables, and writes `alembic_version` last. A seed after that would be inserted twice in a worker,
 * so any other write ends the moment for a copy.
 */
export class Migrations {
  #firstNs: number | undefined;
  #last: TracedCall | undefined;

  note(call: TracedCall): void {
    if (!call.isDurable) return;
    this.#firstNs ??= call.startNs;
    this.#last = call;
  }

  get areWorthCopy(): boolean {
    const { writes = [], startNs = 0 } = this.#last ?? {};
    return writes.some((table) => LISTS_MIGRATIONS.test(table)) && startNs - this.#firstNs! >= LEAST_MS * 1e6;
  }
}
