# Runs the gate and every suite as parallel jobs, and `npm test` on macOS: for pull requests, pushes to main, and releases.
# Untested: it passes actionlint, but has not run on GitHub.
name: test
on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions: {}

jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions: { contents: read }
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: { persist-credentials: false }
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with: { node-version: 26, package-manager-cache: false }
      - id: list
        run: |
          names=$(node test/run/ci.mjs --list)
          echo "names=$names" >>"$GITHUB_OUTPUT"

  # Not in a container: kind uses the runner's own Docker, and a nested engine would need cgroups prepared for it.
  linux:
    needs: list
    strategy:
      fail-fast: false
      matrix:
        name: ${{ fromJSON(needs.list.outputs.names) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    permissions: { contents: read }
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        # Some tests install released commits.
        with: { fetch-depth: 0, persist-credentials: false }
      - uses: ./.github/actions/prepare-runner
      - run: as-root .ci/run "$NAME"
        # A run that hangs stops itself after 75 minutes, and reports why. The gate's follows `npm test`.
        timeout-minutes: 105
        env:
          NAME: ${{ matrix.name }}
          ARCHIVE_TEST_REPORTS: ${{ runner.temp }}/reports
      - if: failure()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with: { name: "reports-${{ matrix.name }}", path: "${{ runner.temp }}/reports", retention-days: 14 }

  # Without the tests that are tagged linux or need an API server.
  macos:
    runs-on: macos-15
    timeout-minutes: 90
    permissions: { contents: read }
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: { persist-credentials: false }
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with: { node-version: 26, package-manager-cache: false }
      - run: npm test
        env:
          ARCHIVE_TEST_REPORTS: ${{ runner.temp }}/reports
      - name: Fail if the browser tests were skipped
        # ARCHIVE_TEST_COMPLETE would also demand the tools that only Linux has.
        run: |
          problem=$(node_modules/.bin/node test/run/try-chromium.ts)
          echo "$problem"
          test -z "$problem"
      - if: failure()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with: { name: macos-reports, path: "${{ runner.temp }}/reports", retention-days: 14 }
