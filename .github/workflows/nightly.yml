name: Nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  parts:
    runs-on: ubuntu-latest
    outputs:
      commands: ${{ steps.list.outputs.commands }}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      # The first job runs every area of CI, whatever has passed before.
      - id: list
        run: echo "commands=$(.ci/long --list | jq -Rnc '["run --all"] + [inputs | "long " + .]')" >>"$GITHUB_OUTPUT"

  macos:
    runs-on: macos-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - uses: actions/setup-python@v5
        with:
          python-version: "3.15"
      - run: brew install postgresql@17
      - run: npm ci --no-audit --no-fund
      - run: npm run build
      - run: npx vitest run tests/acceptance/examples.system.test.ts

  part:
    needs: parts
    name: ${{ matrix.command }}
    strategy:
      fail-fast: false
      matrix:
        command: ${{ fromJSON(needs.parts.outputs.commands) }}
    runs-on: ubuntu-latest
    timeout-minutes: 90
    # The tests install Debian's servers, and need namespaces and FUSE.
    container:
      image: node:26-bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v4
        with:
          # Some parts build another commit, to compare with it or to upgrade from it.
          fetch-depth: 0
          persist-credentials: false
      # npm clones the checkout, which belongs to the runner's user.
      - run: git config --global --add safe.directory '*'
      # MongoDB and several versions of Python come from conda-forge.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: .ci/${{ matrix.command }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: results-${{ strategy.job-index }}
          path: results
          if-no-files-found: ignore
