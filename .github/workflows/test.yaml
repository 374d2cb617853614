# Runs `npm test` and `npm run test:system` for pull requests and pushes to main.
# The release workflow replaces the latter with `test:full`.
# Untested: it passes actionlint, but has not run on GitHub.
name: test
on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
    inputs:
      system-script: { type: string, required: true }

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
        with: { persist-credentials: false }
      - uses: ./.github/actions/prepare-runner
      - run: npm test

  # Without the tests that are tagged linux or need an API server.
  macos:
    runs-on: macos-15
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
        with: { persist-credentials: false }
      - uses: actions/setup-node@v4
        with: { node-version: 20 }
      - run: npm test

  # Not in a container: kind uses the runner's own Docker, and a nested engine would need cgroups prepared for it.
  system:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v4
        # Some tests install released commits.
        with: { fetch-depth: 0, persist-credentials: false }
      - uses: ./.github/actions/prepare-runner
      - name: Free disk space for the cluster and its images
        run: sudo rm -rf /usr/local/lib/android /usr/share/dotnet
      - run: as-root npm run "$SCRIPT"
        env: { SCRIPT: "${{ inputs.system-script || 'test:system' }}" }
