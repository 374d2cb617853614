# Looks for advisories about the locked packages. Separate from the tests, because its result changes without a commit.
# Untested: it passes actionlint, but has not run on GitHub.
name: audit
on:
  schedule:
    - cron: "17 5 * * *"
  pull_request:
    paths: [package-lock.json, .github/workflows/audit.yaml]
  workflow_dispatch:

permissions: {}

jobs:
  audit:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions: { contents: read }
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: { persist-credentials: false }
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with: { node-version: 26, package-manager-cache: false }
      # Includes the development packages, because they build the bundles.
      - run: npm audit --package-lock-only --audit-level=moderate
