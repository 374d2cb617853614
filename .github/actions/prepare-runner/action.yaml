name: Prepare the runner
description: Adds what GitHub's Ubuntu 24.04 lacks. It already has Docker, Chromium and Firefox (not as snaps), Java, Maven and gh.
runs:
  using: composite
  steps:
    - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
      with: { node-version: 26, package-manager-cache: false }
    - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
      # The runner's default is too old for the programs that tests compile.
      with: { go-version-file: tools/cluster/kube/go.mod, cache: false }
    - name: Free disk space for the cluster and the images
      shell: bash
      # One test of test:full needs 26 GB.
      run: sudo rm -rf /usr/local/lib/android /usr/local/.ghcup /usr/share/dotnet /usr/share/swift /opt/hostedtoolcache/CodeQL
    - name: Install micromamba and Debian's keys
      shell: bash
      run: |
        curl -fsSL https://micro.mamba.pm/api/micromamba/linux-64/latest | sudo tar -xj -C /usr/local bin/micromamba
        sudo apt-get update -qq
        sudo apt-get install -y -qq debian-archive-keyring
    - name: Provide Firefox under Debian's name
      shell: bash
      run: |
        sudo tee /usr/local/bin/firefox-esr >/dev/null <<'SCRIPT'
        #!/bin/sh
        exec firefox "$@"
        SCRIPT
        sudo chmod +x /usr/local/bin/firefox-esr
    - name: Allow the user namespaces of Chromium's sandbox
      shell: bash
      run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
    - name: Add the command as-root
      shell: bash
      # It keeps PATH and the variables of the job, but not the folders of the runner's user.
      run: |
        sudo tee /usr/local/bin/as-root >/dev/null <<'SCRIPT'
        #!/bin/sh
        exec sudo --preserve-env env -u XDG_CONFIG_HOME -u XDG_RUNTIME_DIR HOME=/root PATH="$PATH" "$@"
        SCRIPT
        sudo chmod +x /usr/local/bin/as-root
        sudo git config --system --add safe.directory '*'
    - name: Check that root can run the browsers
      shell: bash
      run: |
        as-root chromium --version
        as-root firefox-esr --version
