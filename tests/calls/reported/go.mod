module reported

go 1.27

require (
	github.com/go-sql-driver/mysql v1.7.1
	github.com/gomodule/redigo v1.8.9
	github.com/lib/pq v1.10.9
)
