import { frameworkOf } from './frameworks/catalogue.ts';
import type { Project } from './project.ts';

/** The command of the project's tests, where they call the application inside their own process. */
export function testCommandOf(project: Project): string | undefined {
  const { name, libraries = [], installed } = frameworkOf(project) ?? {};
  if (name === 'Node.js') {
    const text = project.text('package.json');
    if (!libraries.some((one) => /^(supertest|fastify|chai-http|light-my-request|pactum)$/.test(one))) return undefined;
    if (libraries.includes('@nestjs/testing') && text.includes('"test:e2e"')) return 'npm run test:e2e';
    return /"test"\s*:\s*"(?!echo )/.test(text) ? 'npm test' : undefined;
  }
  if (!['Django', 'FastAPI', 'Flask'].includes(name ?? '')) return undefined;
  if (
    libraries.some((one) => one.startsWith('pytest')) ||
    project.first('pytest.ini', 'conftest.py', 'tests/conftest.py')
  )
    return installed?.('python -m pytest');
  return name === 'Django' ? installed?.('python manage.py test') : undefined;
}
