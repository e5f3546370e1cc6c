import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { scratchFolder } from '../../testing/simulate.ts';
import { withoutWrapper } from './callers.ts';
import { Sources } from './sources.ts';
import { stacksIn } from './stacks.ts';
import { frameOfComment } from './tags.ts';

const files = [
  'src/pay.js',
  'shop/pay.py',
  'app/models/bill.rb',
  'src/main/java/com/shop/Bills.java',
  'pay.go',
  'src/Bill.php',
];

/** The own frames in the log of a container that has the project under /app. */
async function ownFramesIn(log: string): Promise<readonly string[]> {
  const folder = scratchFolder();
  for (const file of files) {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, file), '<?php\nclass Bill {\n  public function pay() {}\n}');
  }
  const sources = await Sources.in(folder, 'shop');
  const frames = await sources.own(stacksIn(log.split('\n')).flatMap((stack) => stack.frames));
  return frames.map(({ file, line, function: name }) => `${file?.replace(`${folder}/`, '')}:${line} ${name}`);
}

const node = `error: deadlock detected
    at /app/node_modules/pg-pool/index.js:45:11
    at process.processTicksAndRejections (node:internal/process/task_queues:95:5)
    at async pay (file:///app/src/pay.js:12:3) {`;

test.each([
  ['Node.js', node, ['src/pay.js:12 pay']],
  ['JSON', JSON.stringify({ level: 50, err: { stack: node } }), ['src/pay.js:12 pay']],
  [
    'Python',
    `Traceback (most recent call last):
  File "/usr/lib/python3.11/threading.py", line 975, in run
    self._target()
  File "/app/shop/pay.py", line 30, in post
    pay(bill)
    ^^^^^^^^^
  File "/app/shop/pay.py", line 12, in pay
    cursor.execute(sql)
  File "/venv/lib/python3.11/site-packages/psycopg/cursor.py", line 97, in execute
    raise ex
psycopg.errors.DeadlockDetected: deadlock detected`,
    ['shop/pay.py:12 pay', 'shop/pay.py:30 post'],
  ],
  [
    'Ruby',
    "[5f1c] activerecord (7.1.3) lib/active_record/base.rb:9:in `save'\n[5f1c] app/models/bill.rb:12:in `block in pay'",
    ['app/models/bill.rb:12 pay'],
  ],
  [
    'Java',
    `java.lang.RuntimeException: not paid
\tat com.shop.Bills.post(Bills.java:30)
Caused by: org.postgresql.util.PSQLException: ERROR: deadlock detected
\tat org.postgresql.jdbc.PgStatement.execute(PgStatement.java:434) ~[postgresql-42.7.3.jar:42.7.3]
\tat jdk.proxy2/jdk.proxy2.$Proxy90.save(Unknown Source)
\tat com.shop.Bills.pay(Bills.java:12) ~[classes/:na]
\tat java.base/java.lang.Thread.run(Thread.java:840)`,
    ['src/main/java/com/shop/Bills.java:12 Bills.pay', 'src/main/java/com/shop/Bills.java:30 Bills.post'],
  ],
  [
    'Go',
    `goroutine 7 [running]:
panic({0x6543a0?, 0xc000014070?})
\t/usr/local/go/src/runtime/panic.go:770 +0x132
main.(*Bill).pay(0xc000, {0x1, 0x2})
\t/app/pay.go:12 +0x25
github.com/go-chi/chi.(*Mux).ServeHTTP(...)
\t/go/pkg/mod/github.com/go-chi/chi@v1.5.5/mux.go:87`,
    ['pay.go:12 main.(*Bill).pay'],
  ],
  [
    'PHP',
    `PHP Fatal error:  Uncaught PDOException: Deadlock found in /app/vendor/db/Db.php:40
Stack trace:
#0 /app/src/Bill.php(12): Db->run('update bills')
#1 /app/vendor/web/Router.php(7): Bill->pay()
#2 {main}`,
    ['src/Bill.php:12 Bill->pay'],
  ],
  [
    'an application that is installed as a package',
    '    at run (/x/node_modules/knex/run.js:1:1)\n    at pay (/x/node_modules/@shop/api/pay.js:2:1)',
    ['/x/node_modules/@shop/api/pay.js:2 pay'],
  ],
  ['a driver alone', node.split('\n').slice(0, 3).join('\n'), []],
])("a log of %s gives the application's own frames", async (_, log, frames) => {
  expect(await ownFramesIn(log)).toEqual(frames);
});

test('a caller that WordPress names is found at its definition', async () => {
  const [first] = await ownFramesIn(
    "WordPress database error Deadlock for query X made by require('a.php'), Bill->pay",
  );

  expect(first).toBe('src/Bill.php:3 Bill->pay');
});

test('a frame that every statement passes through is no place', () => {
  const stack = (...lines: number[]) => lines.map((line) => ({ file: 'a.js', line }));

  expect(withoutWrapper(stack(1, 10, 90), [stack(1, 11, 90), stack(1, 10, 91)])).toEqual(stack(10, 90));
  expect(withoutWrapper(stack(10, 90), [stack(11, 90)])).toEqual(stack(10, 90));
  expect(withoutWrapper(stack(1), [stack(1), stack(1)])).toEqual([]);
});

test.each([
  ["action='pay',controller='bills',traceparent='00-1'", { function: 'bills#pay' }],
  ["file='%2Fapp%2Fpay.js%3A12%3A3'", { file: '/app/pay.js', line: 12 }],
  ["application:Shop,line:app/bill.rb:12:in `pay'", { file: 'app/bill.rb', line: 12, function: 'pay' }],
  ["route='%2Fbills%2F7',db_driver='%zz'", undefined],
])('the comment %s names %j', (comment, frame) => {
  expect(frameOfComment(comment)).toEqual(frame);
});

test('the line that spells out a statement is its place, and not the wrapper that sends it', async () => {
  const file = join(scratchFolder(), 'web.js');
  writeFileSync(file, "const row = (sql) => db.query(sql);\nawait row(\n  'INSERT INTO bills default values');");
  const sources = await Sources.in(dirname(file));
  const frames = await sources.own([1, 2].map((line) => ({ file, line })));

  expect(await sources.fromStatement(frames, ['bills'])).toEqual([{ file, line: 2 }]);
  expect(await sources.fromStatement(frames, ['cards'])).toBeUndefined();
});

test('the only line of a request stays if it calls a mapper, whose upsert is several statements', () => {
  const stack = [{ file: 'app.js', line: 15 }];

  expect(withoutWrapper(stack, [stack, stack], true)).toEqual(stack);
});
