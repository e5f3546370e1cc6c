import type { SourceFrame } from '@qflow/adapters';
import { getOrInsert } from '../get-or-insert.ts';
import { npmDependenciesOf, type Package, packageOf, pythonDependenciesIn } from './manifests.ts';

/** These depend on one another, so one of them would pass for the application in a stack that lacks it. */
const dataLibraries =
  /^(?:pg(?:-.*)?|mysql2?|(?:io)?redis|mongodb|mongoose|knex|objection|sequelize|typeorm|@(?:prisma|mikro-orm|redis)\/.*|django|(?:flask_)?sqlalchemy|sqlmodel|oslo_db|psycopg.*|pymongo|motor)$/;
const hosts =
  /^(?:express|fastify|koa|next|bullmq|@nestjs\/.*|flask|fastapi|starlette|rest_framework|uvicorn|celery|httpx|_?pytest.*|@?(?:jest|vitest)\b.*|mocha|supertest)$/;

interface Candidate {
  readonly folder: string;
  /** The number of its dependencies that are in the stack. */
  readonly uses: number;
  readonly isCalledByFramework: boolean;
}

/** Tells the folder of the installed package that is the application: it depends on the other packages of a stack. */
export class Packages {
  readonly #sites = new Map<string, ReturnType<typeof pythonDependenciesIn>>();

  /** For a stack without a file of the project. */
  async topOf(frames: readonly SourceFrame[]): Promise<string | undefined> {
    return (await this.#candidatesIn(frames))[0]?.folder;
  }

  /** For the frames that the project calls. They are a library's, unless a package brings the framework that calls its handlers. */
  async mountedIn(frames: readonly SourceFrame[]): Promise<string | undefined> {
    return (await this.#candidatesIn(frames)).find((one) => one.isCalledByFramework && one.uses > 1)?.folder;
  }

  /** The likeliest first. */
  async #candidatesIn(frames: readonly SourceFrame[]): Promise<readonly Candidate[]> {
    const all = frames.flatMap(({ file }) => packageOf(file) ?? []);
    const inOrder = [...new Map(all.map((one) => [one.folder, one])).values()];
    const candidates: Candidate[] = [];
    for (const [depth, one] of inOrder.entries()) {
      if (dataLibraries.test(one.name) || hosts.test(one.name)) continue;
      const dependencies = await this.#dependenciesOf(one);
      const isUsed = ({ name }: Package): boolean => dependencies.includes(name);
      const isCalledByFramework = inOrder.slice(depth + 1).some(isUsed);
      candidates.push({ folder: one.folder, uses: inOrder.filter(isUsed).length, isCalledByFramework });
    }
    return candidates.filter(({ uses }) => uses > 0).sort((one, other) => other.uses - one.uses);
  }

  async #dependenciesOf({ name, folder, site }: Package): Promise<readonly string[]> {
    if (site === undefined) return npmDependenciesOf(folder);
    const ofSite = await getOrInsert(this.#sites, site, () => pythonDependenciesIn(site));
    return ofSite.get(name) ?? [];
  }
}
