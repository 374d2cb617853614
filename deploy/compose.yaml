# One archive behind Caddy on a Linux server: see docs/start/one-server.md.
name: archive

x-service: &service
  restart: unless-stopped
  # With published ports, clients over IPv6 or of a rootless engine can all appear with the address of the engine's gateway.
  network_mode: host
  read_only: true
  cap_drop: [ALL]
  security_opt: [no-new-privileges]
  logging:
    driver: json-file
    options: { max-size: 20m, max-file: "5" }

services:
  archive:
    <<: *service
    image: ${ARCHIVE_IMAGE:-localhost/archive-node}
    command: [serve, --config, /etc/archive-node/archive.yaml, --advertise, none]
    volumes:
      - data:/var/lib/archive-node
      # A folder, because a container does not see it when an editor replaces a mounted file.
      - ./config:/etc/archive-node:ro,z
      # For backups onto a file share, enable its mount, and the number of the group that may write there.
      # - /mnt/share:/mnt/share
    # group_add: ["2000"]
    tmpfs: [/tmp]
    # Running uploads get 40 seconds to finish, and the node 15 more to stop.
    stop_grace_period: 60s
    healthcheck:
      test: [CMD, node, -e, "fetch('http://127.0.0.1:8080/readyz').then(({ok})=>process.exit(ok?0:1))"]
      start_period: 5m

  caddy:
    <<: *service
    image: docker.io/library/caddy:2
    cap_add: [NET_BIND_SERVICE]
    volumes:
      - ./caddy:/etc/caddy:ro,z
      - certificates:/data
    tmpfs: [/config]
    # Caddy stops first, and waits for running requests.
    depends_on: [archive]
    stop_grace_period: 60s

volumes:
  data:
  certificates:
