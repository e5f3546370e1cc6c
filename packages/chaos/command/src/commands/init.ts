import { existsSync, writeFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { Misuse } from '@qflow/core';
import { installedSchema, marksIn, schemaFileName, schemaText } from '@qflow/runner';
import type { Io } from '@qflow/runner/terminal';
import { shellWord } from '@qflow/runner/terminal';
import { hostingOf } from '../init/hosting.ts';
import { Project } from '../init/project.ts';
import { oneLine } from '../init/proposal.ts';
import { exampleRequests, render } from '../init/render.ts';
import { inProcessTestCommand } from '../init/test-command.ts';
import { trafficOf } from '../init/traffic.ts';

export interface InitFlags {
  readonly openapi?: string;
  readonly resources?: string;
  readonly compose?: boolean;
}

/** Writes a commented configuration for a system of the user's own. Resolves with the exit code. @throws Misuse */
export async function init(
  file: string,
  io: Pick<Io, 'workingDirectory' | 'out'>,
  { openapi, resources, compose }: InitFlags = {},
): Promise<number> {
  const path = resolve(io.workingDirectory, file);
  if (!/\.ya?ml$/.test(file)) throw new Misuse(file, `${file}: must be a .yaml file`);
  const schema = installedSchema(dirname(path)) ?? join(dirname(path), schemaFileName);
  const forEditors = `# yaml-language-server: $schema=./${relative(dirname(path), schema)}\n`;
  const project = io.workingDirectory;
  if (resources !== undefined && openapi === undefined)
    throw new Misuse('--resources', '--resources chooses from an OpenAPI document; add --openapi FILE');
  const refusals = new Set<string>();
  const proposals = [
    hostingOf(project, relative(dirname(path), project), compose, refusals),
    openapi === undefined
      ? exampleRequests
      : await (await import('../init/openapi/requests.ts')).requestsOf(openapi, project, resources),
  ];
  const text = forEditors + render(proposals, trafficOf(new Project(project, refusals)));
  try {
    writeFileSync(path, text, { flag: 'wx' });
  } catch (thrown) {
    const { code, message } = thrown as NodeJS.ErrnoException;
    const why = code === 'EEXIST' ? 'is there already, and stays as it is; give another name' : message;
    throw new Misuse(file, `${file} ${why}`);
  }
  if (!existsSync(schema)) {
    writeFileSync(schema, schemaText(), { flag: 'wx' });
    io.out(`Wrote ${schemaFileName}, with which editors complete and check the file.\n`);
  }
  for (const line of [...refusals, ...proposals.flatMap(({ found }) => found), ...marksIn(file, text)])
    io.out(`${oneLine(line)}\n`);
  io.out(`Wrote ${file}. Review it, delete each TODO that you have settled, then:\n`);
  io.out(`  qflow-chaos run --config ${shellWord(file)} --try     send each request once, without a fault\n`);
  io.out(`  qflow-chaos run --config ${shellWord(file)} --quick   get a first verdict\n`);
  const tests = inProcessTestCommand(new Project(project));
  if (tests !== undefined) io.out(`Your own tests find races too, and need no file:\n  qflow-chaos test -- ${tests}\n`);
  return 0;
}
