import { existsSync } from 'node:fs';
import mysql from 'mysql2/promise';
import { describe, expect, onTestFinished, test } from 'vitest';
import { needs } from '../../../../../tests/support/needs.ts';
import { server, withServer } from '../compliance/link.ts';
import { rewinderCompliance, sqlStories } from '../compliance/rewinder.ts';
import { host, mariadbd, startMariadb } from '../testing/servers.ts';

describe('MariaDB', needs(existsSync(mariadbd), 'MariaDB: apt-get install mariadb-server'), () => {
  withServer(startMariadb);
  async function execute(text: string) {
    const db = await mysql.createConnection({
      host,
      port: server.port,
      user: 'root',
      database: 'test',
      multipleStatements: true,
    });
    onTestFinished(() => db.end());
    return (await db.query(text))[0];
  }
  const checkpoint = rewinderCompliance({
    protocol: 'mysql',
    database: 'test',
    execute,
    stories: {
      ...sqlStories,
      'the work of triggers, which keep their order': [
        `create table sales (n int); create table audit (event text); insert into sales values (1);
        create trigger a before insert on sales for each row set new.n = new.n * 2;
        create trigger b before insert on sales for each row precedes a begin set new.n = new.n + 1; end;
        create trigger c after delete on sales for each row insert into audit values ('it''s gone')`,
        'delete from sales; insert into sales values (2)',
      ],
      'a move between partitions': [
        'create table parts (n int) partition by hash (n) partitions 2; insert into parts values (1), (2)',
        'update parts set n = 4 where n = 1',
      ],
      'an update of a system-versioned table': [
        'create table kept (id int primary key, n int) with system versioning; insert into kept values (1, 1)',
        'update kept set n = 2',
      ],
      'values of many types': [
        `create table kinds (id binary(2) primary key, b blob, j json, bits bit(9), d decimal(30, 9), e enum('2', '1'), t timestamp(6),
          l varchar(9) charset latin1, u text charset utf8mb4, p point, y year, x double);
        insert into kinds values (x'00ff', '', '{"a": null}', 257, 12345678901234567890.1, '1', now(6), 'é', '🙂', point(1, 2), 2030, 1e0 / 3)`,
        'update kinds set b = null',
      ],
    },
  });

  test('a rewind keeps an id of zero and every bit of a FLOAT, and AUTO_INCREMENT goes on', async () => {
    const insert = 'insert into tickets (f) values (16777215)';
    await execute(
      `create table tickets (id int auto_increment primary key, f float); ${insert}; update tickets set id = 0`,
    );
    const rewind = await checkpoint();
    await execute(`update tickets set f = f - 1; ${insert}`).then(rewind);
    await execute(insert);
    expect(await execute('select id from tickets where f = 16777215')).toEqual([{ id: 0 }, { id: 3 }]);
  });
});
