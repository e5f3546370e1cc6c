name: Chaos
on:
  pull_request:
  schedule:
    - cron: "17 2 * * *"

permissions:
  contents: read
  actions: read
  security-events: write

jobs:
  chaos:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # --since needs the merge base.
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - run: sudo apt-get update && sudo apt-get install -y postgresql
      # Ubuntu 24.04 forbids the user namespaces that the sandbox of a worker needs.
      - run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      # With --for, a run goes on where these earlier ones have ended.
      - uses: actions/cache@v4
        with:
          path: results/chaos/history
          key: chaos-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: chaos-
      - run: npm ci
      # Only a pull request has GITHUB_BASE_REF. Unlike npx, this path never downloads a package.
      - run: >-
          node_modules/.bin/qflow-chaos test ${GITHUB_BASE_REF:+--since "origin/$GITHUB_BASE_REF"}
          --baseline chaos-baseline.yaml --report html,markdown,sarif --out results/chaos
          -- node --test
      - if: always() && hashFiles('results/chaos/report.md') != ''
        run: cat results/chaos/report.md >> "$GITHUB_STEP_SUMMARY"
      - if: always() && hashFiles('results/chaos/report.sarif') != ''
        uses: github/codeql-action/upload-sarif@v4
        with:
          sarif_file: results/chaos/report.sarif
      - if: always()
        uses: actions/upload-artifact@v4
        with:
          name: chaos
          path: results/chaos
