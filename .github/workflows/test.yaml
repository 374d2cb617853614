# Runs `npm test` for pull requests, and `npm run test:full` when the release workflow calls it.
name: test
on:
  pull_request:
  workflow_call:
    inputs:
      script: { type: string, required: true }

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 360
    # The tests start a cluster and create network namespaces.
    container: { image: "node:24-bookworm", options: --privileged }
    steps:
      - uses: actions/checkout@v4
        # Some tests install released commits.
        with: { fetch-depth: 0, persist-credentials: false }
      - run: |
          git config --global --add safe.directory "$PWD"
          curl -Ls https://micro.mamba.pm/api/micromamba/linux-64/latest | tar -xj -C /usr/local bin/micromamba
      - run: npm run "$SCRIPT"
        env: { SCRIPT: "${{ inputs.script || 'test' }}" }
