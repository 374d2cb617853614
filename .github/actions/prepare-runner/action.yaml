name: Prepare the runner
description: Adds what GitHub's Ubuntu 24.04 lacks. It already has Docker, podman, Chromium, Java, Maven and gh.
runs:
  using: composite
  steps:
    - uses: actions/setup-node@v4
      # The oldest that the project supports. The scripts install their own Node 24.
      with: { node-version: 20 }
    - name: Install micromamba and Debian's keys
      shell: bash
      run: |
        curl -fsSL https://micro.mamba.pm/api/micromamba/linux-64/latest | sudo tar -xj -C /usr/local bin/micromamba
        sudo apt-get update -qq
        sudo apt-get install -y -qq debian-archive-keyring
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
