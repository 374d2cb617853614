# Configuration of one archive behind Caddy. All fields: docs/reference/configuration.md.
name: archive.example.org
publicUrl: https://archive.example.org
# replayHost: https://replay.example.org
dataDir: /var/lib/archive-node
listen:
  web: 127.0.0.1:8080
# Only a proxy on this machine may name the client's address in X-Forwarded-For.
behindProxy: false
# With a load balancer in front of Caddy, list both.
# trustedProxies: [127.0.0.1, 192.0.2.10]
