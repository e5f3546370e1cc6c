target:
  start: node shop.js
  ready: GET /health
  services: { db: mongodb }
  # With this URL the driver discovers the replica set, and asks for compression.
  env: { PORT: "{port}", BUG: "${BUG:-none}", MONGODB_URL: "mongodb://127.0.0.1:{db.port}/app?compressors=zlib" }
  operations:
    product: { write: 'POST /products {"name": {value}}', read: "GET /products/{product._id}" }
    order: 'POST /products/{product._id}/orders {"buyer": {value}}'
    restock: "POST /products/{product._id}/deliveries"
