target:
  start: node payouts.js serve
  before: node payouts.js migrate
  services: { db: postgres, queue: redis, worker: node payouts.js work }
  env: { BUG: "${BUG}", PORT: "{port}", DATABASE_URL: "{db}", REDIS_URL: "{queue}" }
  promises: { within: 5s }
  traffic: node client.js {url} POST:/wallets POST:/wallets/1/payouts GET:/wallets/1
