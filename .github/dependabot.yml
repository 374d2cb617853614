# Untested: it matches Dependabot's schema, but has not run on GitHub.
version: 2
updates:
  # Includes the workspaces.
  - package-ecosystem: npm
    directory: /
    schedule: { interval: daily }
    versioning-strategy: increase-if-necessary
    # Malicious releases are usually withdrawn within days. Security updates do not wait.
    cooldown:
      default-days: 7
      exclude: [node-linux-*, node-darwin-*, node-bin-*]
    groups:
      # The Node of packages and releases. npm has no advisories for it, so each new version gets a pull request.
      node:
        patterns: [node-linux-*, node-darwin-*, node-bin-*]
      libraries:
        exclude-patterns: [node-linux-*, node-darwin-*, node-bin-*]
        update-types: [minor, patch]
    # A new major version of Node also changes the Dockerfiles and the launcher.
    ignore:
      - { dependency-name: node-linux-*, update-types: ["version-update:semver-major"] }
      - { dependency-name: node-darwin-*, update-types: ["version-update:semver-major"] }
      - { dependency-name: node-bin-*, update-types: ["version-update:semver-major"] }
      - { dependency-name: "@types/node", update-types: ["version-update:semver-major"] }

  - package-ecosystem: npm
    directories: [/build/site/generator, /tools/cluster/azurite]
    schedule: { interval: monthly }
    cooldown: { default-days: 7 }
    groups:
      tools: { patterns: ["*"] }

  - package-ecosystem: github-actions
    directories: [/, /.github/actions/*]
    schedule: { interval: monthly }
    groups:
      actions: { patterns: ["*"] }
