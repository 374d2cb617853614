# Makes a release of the chosen commit, and pushes it to the registry of this repository's owner.
# Untested: it passes actionlint, but has not run on GitHub.
name: release
on: workflow_dispatch

permissions:
  contents: write
  packages: write
  # The workflow signs with its own identity, so there is no key to keep.
  id-token: write

jobs:
  test:
    uses: ./.github/workflows/test.yaml
    with: { system-script: "test:full" }
    permissions: { contents: read }

  release:
    needs: test
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v4
        # The version counts commits.
        with: { fetch-depth: 0 }
      - uses: ./.github/actions/prepare-runner
      - run: npm install --no-save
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

  docs:
    needs: release
    runs-on: ubuntu-latest
    permissions: { contents: read }
    steps:
      - uses: actions/checkout@v4
        with: { persist-credentials: false }
      - uses: actions/setup-node@v4
        with: { node-version: 24 }
      - run: npm run docs
      - uses: actions/upload-pages-artifact@v3
        with: { path: site }

  # A job of its own, so that the generator does not run with these permissions.
  publish-docs:
    needs: docs
    runs-on: ubuntu-latest
    permissions: { pages: write, id-token: write }
    environment: { name: github-pages, url: "${{ steps.pages.outputs.page_url }}" }
    steps:
      - id: pages
        uses: actions/deploy-pages@v4
