import { existsSync, writeFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { Misuse } from '@qflow/core';
import { installedSchema, schemaFileName, schemaText } from '@qflow/runner';
import type { Io } from '@qflow/runner/terminal';
import { shellWord } from '@qflow/runner/terminal';
import { fromComposeFile } from '../init/compose-file.ts';
import { fromPackageJson } from '../init/package-json.ts';
import type { Proposer } from '../init/proposal.ts';
import { applicationTemplate, storeTemplate } from '../init/templates.ts';

/** The first that recognizes the project wins. */
const proposers: readonly Proposer[] = [fromComposeFile, fromPackageJson];

/** Writes a commented configuration for a system of the user's own. Resolves with the exit code. @throws Misuse */
export async function init(file: string, io: Pick<Io, 'workingDirectory' | 'out'>): Promise<number> {
  const path = resolve(io.workingDirectory, file);
  if (!/\.ya?ml$/.test(file)) throw new Misuse(file, `${file}: must be a .yaml file`);
  const schema = installedSchema(dirname(path)) ?? join(dirname(path), schemaFileName);
  const forEditors = `# yaml-language-server: $schema=./${relative(dirname(path), schema)}\n`;
  const project = io.workingDirectory;
  const [proposal] = proposers.flatMap((propose) => propose(project, relative(dirname(path), project)) ?? []);
  try {
    writeFileSync(path, forEditors + (proposal === undefined ? storeTemplate : applicationTemplate(proposal)), {
      flag: 'wx',
    });
  } catch (thrown) {
    const { code, message } = thrown as NodeJS.ErrnoException;
    const why = code === 'EEXIST' ? 'is there already, and stays as it is; give another name' : message;
    throw new Misuse(file, `${file} ${why}`);
  }
  if (!existsSync(schema)) {
    writeFileSync(schema, schemaText(), { flag: 'wx' });
    io.out(`Wrote ${schemaFileName}, with which editors complete and check the file.\n`);
  }
  if (proposal !== undefined) io.out(`${proposal.found}\n`);
  io.out(`Wrote ${file}. Check its commands and variables, fill in your requests, then:\n`);
  io.out(`  qflow-chaos run --config ${shellWord(file)} --dry-run   print the plan\n`);
  io.out(`  qflow-chaos run --config ${shellWord(file)} --quick     get a first verdict\n`);
  return 0;
}
