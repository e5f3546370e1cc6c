import pymysql.connections

pymysql.connections.Connection()
