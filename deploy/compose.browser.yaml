# Adds a browser for crawls to compose.yaml: see docs/reference/one-server.md.
services:
  archive:
    environment:
      # An address, because the names of services do not resolve in the server's network.
      ARCHIVE_NODE_BROWSER: ${BROWSER_NETWORK:-198.19.255}.2:9222
      ARCHIVE_NODE_BROWSER_KEYS: /var/lib/archive-node/keys
    # The archive stops first, so that its crawls do not lose their browser.
    depends_on: [browser]

  # It runs untrusted scripts, so it gets no volume, no key, and not the server's network.
  browser:
    image: ${BROWSER_IMAGE:-localhost/archive-browser}
    environment:
      # Only this archive can start browsers. The id is public.
      ARCHIVE_NODE_ID: ${ARCHIVE_NODE_ID:?set it in .env to the output of "archive identity"}
    networks:
      browser:
        ipv4_address: ${BROWSER_NETWORK:-198.19.255}.2
    restart: unless-stopped
    # Reaps the processes that a killed browser leaves behind.
    init: true
    read_only: true
    cap_drop: [ALL]
    security_opt: [no-new-privileges]
    tmpfs: ["/tmp:mode=1777"]
    # Includes the profiles and caches in /tmp.
    mem_limit: 3g
    logging:
      driver: json-file
      options: { max-size: 20m, max-file: "5" }

networks:
  browser:
    # The requests of pages go back through the connection that the archive opens.
    internal: true
    ipam:
      # Reserved (RFC 2544), and outside the private ranges that reading rooms and firewalls often admit.
      config: [{ subnet: "${BROWSER_NETWORK:-198.19.255}.0/29" }]
