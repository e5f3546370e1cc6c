import type { Project } from '../project.ts';
import { installedIn, isDjango, pythonLibrariesOf } from './python.ts';

const filesOfPytest = [
  'pytest.ini',
  '.pytest.ini',
  'pytest.toml',
  'conftest.py',
  'tests/conftest.py',
  'test/conftest.py',
];
const sectionOfPytest = /^\[(tool[.:])?pytest[.\]]/m;

/** The commands that run a project's tests in Python, the likeliest first. */
export function pythonTestsOf(project: Project): readonly string[] {
  const libraries = pythonLibrariesOf(project);
  const isConfigured =
    libraries.includes('pytest-django') ||
    project.first(...filesOfPytest) !== undefined ||
    sectionOfPytest.test(project.text('pyproject.toml', 'setup.cfg', 'tox.ini'));
  const isListed = libraries.some((one) => one.startsWith('pytest')) || /\bpytest\b/.test(project.text('tox.ini'));
  const commands = [
    ...(isConfigured || isListed ? ['python -m pytest'] : []),
    // Every project of Django has manage.py, so that file counts only where nobody has set up pytest.
    ...(isDjango(project) && !isConfigured ? ['python manage.py test'] : []),
  ];
  return commands.map((command) => installedIn(project, command));
}
