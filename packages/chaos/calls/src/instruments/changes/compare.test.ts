import { expect, test } from 'vitest';
import { compareSources } from './compare.ts';
import { functionsAt } from './outline.ts';

const sources = {
  'cards.py': `"""Cards."""
from db import (one, two)
import signals
LIMIT = 3

class Card(Model):
    code = Text(unique=True)

    def save(self):
        return one(LIMIT, two)

@app.post("/spend")
@atomic
def spend(card):
    def undo():
        log(f"undone {card}")
    with lock:
        check(card)
        write(card)
`,
  'cards.ts': `import { one, two } from './db';
import './hooks';
interface Row { id: number }
const LIMIT = 3;
@Entity()
export class Card {
  @Unique() code: string;
  @BeforeInsert()
  check(@Inject() row: Row) { return one(LIMIT, two); }
}
app.use(login);
app.use(json);
app.post('/spend', once, catching(async (request) => {
  await write(request).catch(() => undo());
}));
module.exports = { one };
`,
};
const OUTSIDE = 'outside functions';

test.each<[keyof typeof sources, string, string, string[]]>([
  ['cards.py', 'Cards.', 'Gift cards.', []],
  ['cards.py', 'check(card)', 'check(  # now\n  card,\n)', []],
  ['cards.py', '(one, two)', 'two, one', []],
  ['cards.py', '        write', '    write', ['spend body']],
  ['cards.py', 'check(card)', 'yield', ['spend body']],
  ['cards.py', 'undone', 'gone', ['spend inside', 'undo body']],
  ['cards.py', '@atomic\n', '', ['spend decorators']],
  ['cards.py', 'one(LIMIT, two)', 'one(LIMIT, two, three)\nfrom db import three', ['Card.save body']],
  ['cards.py', '@app', '@app.get("/")\ndef home(): pass\n@app', ['home body']],
  ['cards.py', 'unique=True', '', [OUTSIDE]],
  ['cards.py', 'def save', 'def store', ['Card.store body', OUTSIDE]],
  ['cards.py', '= 3', '= 4', [OUTSIDE]],
  ['cards.py', '= 3', '= 3\nATOMIC_REQUESTS = False', [OUTSIDE]],
  ['cards.py', 'from db', 'from replica', [OUTSIDE]],
  ['cards.py', 'import signals', '', [OUTSIDE]],
  ['cards.ts', "'./db';", '"./db" // now', []],
  ['cards.ts', 'id: number', 'id: string', []],
  ['cards.ts', 'await ', '', ['post(/spend) body']],
  ['cards.ts', 'undo()', 'null', ['post(/spend) inside', 'catch(…) body']],
  ['cards.ts', '@BeforeInsert()', '', ['Card.check decorators']],
  ['cards.ts', 'app.post', "app.get('/', () => 1n);\napp.post", ['get(/) body']],
  ['cards.ts', 'module.exports = {', 'const add = () => 1;\nmodule.exports = { add,', ['add body']],
  ['cards.ts', '@Unique()', '', [OUTSIDE]],
  ['cards.ts', 'once, ', '', [OUTSIDE]],
  ['cards.ts', 'login);\napp.use(json', 'json);\napp.use(login', [OUTSIDE]],
  ['cards.ts', "import './hooks';", '', [OUTSIDE]],
])('in %s, from %j to %j changes %j', async (path, before, after, expected) => {
  const source = sources[path];
  expect(source).toContain(before);

  const { functions, hasChangedOutsideFunctions } = await compareSources(path, source, source.replace(before, after));

  const changed = functions.flatMap(({ name, change }) => (change ? `${name} ${change}` : []));
  expect([...changed, ...(hasChangedOutsideFunctions ? [OUTSIDE] : [])]).toEqual(expected);
});

test('a line names the function that begins there, from its first decorator on', async () => {
  const { functions } = await compareSources('cards.py', '', `\uFEFF${sources['cards.py'].replaceAll('\n', '\r\n')}`);

  const names = [4, 12, 14, 15, 18].map((line) => functionsAt(functions, line).map(({ name }) => name));

  expect(names).toEqual([[], ['spend'], ['spend'], ['undo'], ['spend']]);
});
