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
