# Makes a release of the chosen commit, and pushes it to the registry of this repository's owner.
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
    with: { script: "test:full" }
    permissions: { contents: read }

  release:
    needs: test
    runs-on: ubuntu-latest
    # As on the machines on which the command is tested. Building images needs mounts.
    container: { image: "node:24-bookworm", options: --privileged }
    steps:
      - uses: actions/checkout@v4
        # The version counts commits.
        with: { fetch-depth: 0 }
      - run: |
          git config --global --add safe.directory "$PWD"
          curl -Ls https://micro.mamba.pm/api/micromamba/linux-64/latest | tar -xj -C /usr/local bin/micromamba
          npm install --no-save
      - name: Log in to the registry
        # Where podman, cosign, oras and syft all look.
        run: |
          mkdir -p ~/.docker
          echo '{"auths": {"ghcr.io": {"auth": "'"$(printf '%s' "$ACTOR:$TOKEN" | base64 -w0)"'"}}}' > ~/.docker/config.json
        env: { ACTOR: "${{ github.actor }}", TOKEN: "${{ github.token }}" }
      - run: npm run release -- --registry "ghcr.io/$(echo "$OWNER" | tr '[:upper:]' '[:lower:]')"
        env: { OWNER: "${{ github.repository_owner }}" }
      - name: Attach the files to a release on GitHub
        run: |
          version=$(ls release/archive-operator-*.tgz | sed 's/.*operator-\(.*\)\.tgz/\1/')
          apt-get update -qq && apt-get install -y -qq gh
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
