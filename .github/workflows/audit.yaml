# Looks for advisories about the locked packages. Separate from the tests, because its result changes without a commit.
# Untested: it passes actionlint, but has not run on GitHub.
name: audit
on:
  schedule:
    - cron: "17 5 * * *"
  pull_request:
    paths: [package-lock.json, .github/workflows/audit.yaml]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  audit:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v4
        with: { persist-credentials: false }
      - uses: actions/setup-node@v4
        with: { node-version: 24 }
      # Includes the development packages, because they build the bundles.
      - run: npm audit --package-lock-only --audit-level=moderate
