# Known findings of Qflow Chaos. "--update-baseline" rewrites this list, and keeps each "why" and "until".

findings:
  - finding: serial-order-2828ca92
    title: POST /poll loses a concurrent update of polls.total
    experiments: [races/traffic]
    endpoints: [POST /poll]
    why: votes are only a hint
    until: 2999-12-31
  - finding: serial-order-659960a0
    title: POST /rpc [forks] loses a concurrent update of forks.total
    experiments: [races/traffic]
    endpoints: ["POST /rpc [forks]"]
  - finding: serial-order-958370a0
    title: POST /rpc [stars] loses a concurrent update of stars.total
    experiments: [races/traffic]
    endpoints: ["POST /rpc [stars]"]
