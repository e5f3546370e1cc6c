target:
  start: node web.js
  env: { FIXED: "${FIXED}", PORT: "{port}", PAYMENTS_URL: "{payments}" }
  services:
    payments: node payments.js {port} {data}/charges
  write: 'POST /orders {"item": {value}}'
  read: GET {write.location}
  promises:
    once: { ask: "GET {payments}/charges?item={value}", count: charges }
