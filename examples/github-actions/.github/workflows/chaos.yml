name: Chaos
on: [push, pull_request]

jobs:
  chaos:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 22
      - run: npm ci
      # What is known of the runs before: the report shows them beside this one.
      - uses: actions/cache/restore@v4
        with:
          path: results/chaos/history
          key: chaos-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: chaos-
      # Fails on a finding that the baseline file lacks (1), and when nothing could be shown (3).
      - run: npm run chaos -- --baseline chaos-baseline.yaml
      - name: Show the result in the summary of the run
        if: always()
        run: cat results/chaos/report.md >> "$GITHUB_STEP_SUMMARY"
      - uses: actions/cache/save@v4
        if: always()
        with:
          path: results/chaos/history
          key: chaos-${{ github.run_id }}-${{ github.run_attempt }}
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: chaos
          # Reports, histories and logs are masked. The data folders of nodes are not, so they stay here.
          path: |
            results/chaos/*.*
            results/chaos/**/history.jsonl
            results/chaos/**/run.json
            results/chaos/**/deployment/logs
            results/chaos/trial/logs
