import { type TestedLibrary, testedLibraries } from '@qflow/adapters';
import { code, page, table } from './markdown.ts';

const tableOf = (language: TestedLibrary['language']): string =>
  table(
    ['package', 'tested versions'],
    testedLibraries
      .filter((library) => library.language === language)
      .map(({ name, versions }) => [code(name), versions.join(', ') || 'none; it has a hook, and no test']),
  );

export const testedVersionsPage = (): string =>
  page(
    '# Tested versions',
    'This page is printed from the declarations of the adapters, which run inside [your tests](../tests.md). Our own tests run each of these versions.',
    'Any other version is tried, whether it is newer or older. The run stops only where a hook misses an internal that it needs. The message then names that internal and the tested versions.',
    '## Node.js',
    tableOf('Node.js'),
    '## Python',
    tableOf('Python'),
  );
