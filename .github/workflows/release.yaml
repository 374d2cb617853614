# Makes a release of the chosen commit, and pushes it to the registry of this repository's owner.
# Untested: it passes actionlint, but has not run on GitHub.
name: release
on: workflow_dispatch

permissions: {}

jobs:
  # Includes `npm run check`, which `test:full` leaves out when it is given a project.
  test:
    uses: ./.github/workflows/test.yaml
    permissions: { contents: read }

  # One job for each Vitest project, because GitHub stops a job after 360 minutes.
  full:
    strategy:
      fail-fast: false
      matrix:
        project: [unit, simulation, node, integration, e2e, machines]
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    permissions: { contents: read }
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        # Some tests install released commits.
        with: { fetch-depth: 0, persist-credentials: false }
      - uses: ./.github/actions/prepare-runner
      - name: Stop Docker, because some of the long tests need podman's node image
        run: sudo systemctl stop docker.socket docker.service
      - run: as-root npm run test:full -- "$PROJECT"
        # Leaves time to upload the reports.
        timeout-minutes: 345
        env:
          PROJECT: ${{ matrix.project }}
          ARCHIVE_TEST_COMPLETE: "1"
          ARCHIVE_TEST_REPORTS: ${{ runner.temp }}/reports
      - if: failure()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with: { name: "full-reports-${{ matrix.project }}", path: "${{ runner.temp }}/reports", retention-days: 14 }

  # Before the release, so that nothing is published if the manual does not build.
  docs:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions: { contents: read }
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: { persist-credentials: false }
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with: { node-version: 26, package-manager-cache: false }
      - run: npm ci
      - run: npm run docs
      - uses: actions/upload-pages-artifact@fc324d3547104276b827a68afc52ff2a11cc49c9 # v5.0.0
        # The default of one day would end before a failed job has been repeated.
        with: { path: site, retention-days: 14 }

  release:
    needs: [test, full, docs]
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions:
      contents: write
      packages: write
      # The workflow signs with its own identity, so there is no key to keep.
      id-token: write
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        # The version counts commits.
        with: { fetch-depth: 0, persist-credentials: false }
      - uses: ./.github/actions/prepare-runner
      - run: npm ci
      - name: Log in to the registry
        # Writes root's ~/.docker/config.json, where podman, cosign, oras and syft all look.
        run: printf '%s' "$TOKEN" | as-root docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin
        env: { TOKEN: "${{ github.token }}" }
      - run: as-root npm run release -- --registry "ghcr.io/${GITHUB_REPOSITORY_OWNER,,}"
      - name: Attach the files to a release on GitHub
        run: |
          version=$(echo release/archive-operator-*.tgz | sed 's/.*operator-\(.*\)\.tgz/\1/')
          gh release create "v$version" release/* --target "$GITHUB_SHA" --generate-notes
        env: { GH_TOKEN: "${{ github.token }}" }

  # A job of its own, so that the generator does not run with these permissions.
  publish-docs:
    needs: release
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions: { pages: write, id-token: write }
    environment: { name: github-pages, url: "${{ steps.pages.outputs.page_url }}" }
    steps:
      - id: pages
        uses: actions/deploy-pages@cd2ce8fcbc39b97be8ca5fce6e763baed58fa128 # v5.0.0
