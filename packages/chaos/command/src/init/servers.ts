/** A server with a preset, and the signs of it in a project. */
export interface Server {
  readonly preset: string;
  readonly service: string;
  /** The usual variable, for a project that shows none. */
  readonly variable: string;
  /** Matches the name of an image, and the scheme of a URL. */
  readonly product: RegExp;
  /** Matches the names of its variables. */
  readonly variables: RegExp;
  /** Matches its client libraries, in any language. */
  readonly clients: RegExp;
}

export const servers: readonly Server[] = [
  {
    preset: 'postgres',
    service: 'db',
    variable: 'DATABASE_URL',
    product: /^(postgres(ql)?|psql|pgsql|postgis|pgvector|timescaledb)$/,
    variables: /(^|_)(POSTGRES(QL)?_|PG_?(?=HOST|PORT|USER|PASS|DATA|UR|DSN))/,
    clients:
      /^(pg|postgres(ql)?|pg-promise|pg-boss|slonik|graphile-worker|psycopg.*|asyncpg|pg8000)$|\/(postgres(ql)?|adapter-pg|orm-postgres|pq|pgx|pgdriver)(\/v\d+)?$/,
  },
  {
    preset: 'mysql',
    service: 'db',
    variable: 'DATABASE_URL',
    product: /^(mysql2?|mysql-server|mariadb|percona|trilogy)$/,
    variables: /(^|_)(MYSQL|MARIADB)_/,
    clients: /^((py|aio)?mysql(2|client|-connector.*)?|mariadb(-java-client)?|asyncmy|trilogy)$|\/mysql$/,
  },
  {
    preset: 'mongodb',
    service: 'mongo',
    variable: 'MONGODB_URL',
    product: /^mongo(db(-community-server)?)?$/,
    variables: /(^|_)MONGO(DB)?_/,
    clients:
      /^(mongodb|@prisma\/orm-mongo|mongoose|mongoid|(flask-)?(pymongo|mongoengine)|motor|beanie)$|mongo-driver|data-mongodb/,
  },
  {
    preset: 'redis',
    service: 'redis',
    variable: 'REDIS_URL',
    product: /^(rediss?|redis-stack(-server)?|valkey)$/,
    variables: /(^|_)(REDIS|VALKEY)_/,
    clients:
      /^((io|aio)?redis|iovalkey|bull|bullmq|bee-queue|@redis\/client|a?rq|sidekiq|resque|jedis)$|[/-](redis|redigo|asynq)(\/v\d+)?$/,
  },
  {
    preset: 'rabbitmq',
    service: 'rabbit',
    variable: 'AMQP_URL',
    product: /^(rabbitmq|(py)?amqps?)$/,
    variables: /(^|_)(RABBIT(MQ)?|(CLOUD)?AMQP|RMQ)_/,
    clients: /^(amqplib|(aio-)?pika|bunny|sneakers)$|[/-]amqp(091-go)?$/,
  },
];

/** Images and clients of servers without a preset. */
export const withoutPreset =
  /\b(nats|kafka|elasticsearch|opensearch|memcached|cassandra|clickhouse|minio|mssql)(js)?\b/;

export const serverOf = (product: string): Server | undefined => servers.find((one) => one.product.test(product));
