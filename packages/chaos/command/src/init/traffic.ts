import type { Project } from './project.ts';

/** The value of `traffic` for the project's end-to-end tests, if it has any. */
export function trafficOf(project: Project): string | undefined {
  const has = (name: string) => project.first(...['ts', 'js', 'mjs', 'cjs'].map((type) => `${name}.config.${type}`));
  const [, script] =
    /"((?:tests?[:-])?(?:e2e|integration|acceptance)|tests?[:-]api)"\s*:\s*"/.exec(project.text('package.json')) ?? [];
  const [, goal] = /^((?:tests?-)?(?:e2e|integration)(?:-tests?)?):/m.exec(project.text('Makefile')) ?? [];
  const folder = project.first('tests/e2e', 'e2e', 'tests/integration');
  const command = [
    script && `npm run ${script}`,
    has('playwright') && 'npx playwright test',
    has('cypress') && 'npx cypress run',
    goal && `make ${goal}`,
    folder && project.first('go.mod') && `go test -count=1 ./${folder}/...`,
    folder && project.first('pyproject.toml', 'requirements.txt', 'manage.py') && `pytest ${folder}`,
  ].find(Boolean);
  return command && `{ run: '${command}', env: { ${has('cypress') ? 'CYPRESS_' : ''}BASE_URL: '{url}' } }`;
}
