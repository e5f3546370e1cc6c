import { Misuse } from '@qflow/core';
import { frameworkOf } from './frameworks/catalogue.ts';
import { isOfServer } from './frameworks/node.ts';
import { nodeTestsOf } from './frameworks/node-tests.ts';
import { pythonManifestsOf } from './frameworks/python.ts';
import { pythonTestsOf } from './frameworks/python-tests.ts';
import { applicationIn } from './hosting.ts';
import { Project } from './project.ts';

const inProcessClient = /^(supertest|fastify|chai-http|light-my-request|pactum)$/;

/** The ways to run the tests of a backend that its files show, the likeliest first. No word of a command has a space. */
function testCommandsOf(project: Project) {
  const ofPython = pythonTestsOf(project);
  const ofNode = nodeTestsOf(project);
  const { name = 'Node.js' } = frameworkOf(project) ?? {};
  const hasOtherBackend = name !== 'Node.js' || ofPython.length + pythonManifestsOf(project).length > 0;
  const isFrontEnd = hasOtherBackend && !ofNode.libraries.some(isOfServer);
  return isFrontEnd ? { commands: ofPython } : { commands: [...ofPython, ...ofNode.commands], unfit: ofNode.unfit };
}

/** The command of the project's tests, where its files show exactly one. @throws Misuse that shows what to type */
export function usualTestCommand(root: string): string {
  const { commands, unfit } = testCommandsOf(new Project(root));
  const [command, second] = commands;
  if (second !== undefined) {
    const choices = commands.map((one) => `"qflow-chaos test -- ${one}"`).join(' or ');
    throw new Misuse('--', `this project shows several ways to run its tests; type ${choices}`);
  }
  if (command !== undefined) return command;
  const { folder, project } = applicationIn(root);
  if (folder !== '' && testCommandsOf(project).commands.length > 0)
    throw new Misuse('--', `the application and its tests are in ${folder}/; type "cd ${folder} && qflow-chaos test"`);
  const example = unfit === undefined ? 'pytest' : 'npx jest';
  throw new Misuse(
    '--',
    `${unfit ?? 'this folder shows no pytest, manage.py or "test" script of a backend'}; name the command of your tests after "--", as in: qflow-chaos test -- ${example}`,
  );
}

/** The likeliest command, where the tests seem to call the application inside their own process. */
export function inProcessTestCommand(project: Project): string | undefined {
  const { name = '', libraries = [] } = frameworkOf(project) ?? {};
  if (['Django', 'FastAPI', 'Flask'].includes(name)) return pythonTestsOf(project)[0];
  const isInProcess = name === 'Node.js' && libraries.some((one) => inProcessClient.test(one));
  return isInProcess ? nodeTestsOf(project).commands[0] : undefined;
}
