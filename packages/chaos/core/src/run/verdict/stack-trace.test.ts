import { expect, test } from 'vitest';
import { fatalStackIn } from './stack-trace.ts';

/** A line that begins with `+` is to be quoted, and the one with `!` names the error too. */
const logs = {
  'Node.js': `
 node:events:497
+      throw er; // Unhandled 'error' event
       ^
 
!Error: gone
+    at Connection.end (client.js:87:3)
+Emitted 'error' event on BoundPool instance at:
+    at Client.idleListener (index.js:62:10) {
   client: {
     last: Error: inner
         at Client.query (client.js:9:1)
   }
 }
 
 Node.js v22.1.0`,
  Java: `
!Exception in thread "main" java.lang.IllegalStateException: no pool
 second line
+\tat M.a(M.java:1)
+Caused by: java.net.ConnectException: Connection refused
+\tat M.connect(M.java:7)
 \t... 1 more`,
  Go: `
!panic: runtime error: invalid memory address or nil pointer dereference
 [signal SIGSEGV: segmentation violation]
 
+goroutine 1 [running]:
+main.get(...)
+\t/app/m.go:3
 
 goroutine 2 [sleep]:
 time.Sleep(0x3b9aca00)
 \t/go/time.go:195`,
  'Python, uncaught after an error of PostgreSQL': `
 db: FATAL:  the database system is starting up
 Traceback (most recent call last):
   File "db.py", line 3, in connect
 OperationalError: refused
+Traceback (most recent call last):
+  File "app.py", line 9, in main
+    pool.get()
     ^^^^^^^^^^
!KeyError: 'pool'`,
  'Python, logged as fatal before the errors of its shutdown': `
+[10:01:20: CRITICAL/MainProcess] Unrecoverable error
 Traceback (most recent call last):
   File "redis.py", line 3, in read
 ConnectionError: closed
 
 During handling of the above exception, another exception occurred:
 
+Traceback (most recent call last):
+  File "kombu.py", line 1959, in _connparams
!AttributeError: no hostname
 [10:01:21: ERROR/MainProcess] Pool callback raised exception
 Traceback (most recent call last):
   File "pool.py", line 1910, in apply
 ConnectionError: refused`,
};

test.each(Object.entries(logs))('finds the stack of %s', (_, log) => {
  const lines = log.split('\n');

  expect(fatalStackIn(lines.map((line) => line.slice(1)))).toMatchObject({
    error: lines.findIndex((line) => line.startsWith('!')),
    places: lines.flatMap((line, place) => (/^[+!]/.test(line) ? place : [])),
  });
});

test('a stack that the process outlived by many lines is not the cause of its exit', () => {
  const served = Array.from({ length: 50 }, () => 'GET / 200');

  expect(fatalStackIn(['Error: once', '    at handler (a.js:1)', ...served])).toBeUndefined();
});
