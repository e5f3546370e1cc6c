import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** The Markdown files below a directory, relative to it. */
export const pagesBelow = (directory: string): string[] =>
  readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter(
    (file) => file.endsWith('.md') && !/(^|\/)(node_modules|results)\//.test(file),
  );

const proseOf = (file: string): string => readFileSync(file, 'utf8').replaceAll(/^```[\s\S]*?^```/gm, '');

/** As GitHub names them. */
const anchorsOf = (file: string): string[] =>
  [...proseOf(file).matchAll(/^#+ (.*)$/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\w\- ]/g, '')
      .replaceAll(' ', '-'),
  );

/** The relative links of a page, each with the file that it leads to, from `root`. */
export function linksOf(root: string, page: string): { link: string; target: string; anchor: string | undefined }[] {
  const links = [...proseOf(join(root, page)).matchAll(/\]\(([^)\s]+)\)/g)].map(([, link = '']) => link);
  return links
    .filter((link) => !link.includes('://'))
    .map((link) => {
      const [file = '', anchor] = link.split('#');
      return { link, target: file === '' ? page : join(dirname(page), file), anchor };
    });
}

/** The relative links of a page that lead to no file below `root`, or to no heading in it. */
export const deadLinks = (root: string, page: string): string[] =>
  linksOf(root, page)
    .filter(({ target, anchor }) => {
      if (target.startsWith('..') || !existsSync(join(root, target))) return true;
      return anchor !== undefined && !anchorsOf(join(root, target)).includes(anchor);
    })
    .map(({ link }) => link);
