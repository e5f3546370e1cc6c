import importlib
import os
from urllib.parse import urlsplit

url = urlsplit(os.environ["STORE_URL"])
driver = importlib.import_module(os.environ.get("DRIVER", "pymysql"))
address = {"host": url.hostname, "port": url.port, "user": url.username, "database": url.path[1:]}


def query(sql, *values):
    with driver.connect(**address, autocommit=True) as connection:
        cursor = connection.cursor()
        cursor.execute(sql, values)
        return cursor.fetchall()


def create(key):
    query("insert into counters values (%s, 0)", key)


def read(key):
    return query("select total from counters where id = %s", key)[0][0]


def add(key):
    cursor = driver.connect(**address, autocommit=True).cursor()
    cursor.execute("update counters set total = %s where id = %s", (read(key) + 1, key))  # the line


query("create table if not exists counters (id int primary key, total int)")
