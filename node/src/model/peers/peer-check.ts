export const CHECK_STEPS = {
  resolve: "name resolution",
  proxy: "proxy",
  tcp: "TCP",
  tls: "TLS",
  tunnel: "tunnel",
  reverse: "reverse connection",
  relay: "relay",
  identity: "identity",
  trust: "trust",
  clock: "clock",
  incoming: "calls from the peer",
} as const;
export type CheckStep = keyof typeof CHECK_STEPS;

/** Who has to act. */
export const CHECK_SIDES = {
  here: "on this archive's side",
  peer: "on the peer's side",
  relay: "at the relay",
  unknown: "on either side",
} as const;
export type CheckSide = keyof typeof CHECK_SIDES;

export const CHECK_REMEDIES = {
  "name-unknown": "Correct the host name. If this network resolves outside names only at a proxy, set HTTPS_PROXY.",
  "resolver-silent": "Check this machine's DNS server. If this network requires a proxy, set HTTPS_PROXY.",
  "address-forbidden":
    "The peer announces an internal address or an unusual port. Add the address to its entry, or allow its network with --allow-net.",
  "proxy-unreachable": "Check the proxy's address and certificate, or list the peer's host in NO_PROXY.",
  "proxy-credentials": "Correct the user name and password for the proxy.",
  "proxy-rules":
    "Ask the proxy's administrator to allow this host and port, or use the peer's web address with port 443.",
  "proxy-upstream": "Check the address, and ask the peer's administrators whether it runs and its port is open.",
  "port-closed": "Check the port, and ask the peer's administrators whether it runs and listens there.",
  "no-network": "Check this machine's routes and firewall. If this network requires a proxy, set HTTPS_PROXY.",
  "no-response":
    "Check the address, and the firewalls and NetworkPolicies of both sides. If this network requires a proxy, set HTTPS_PROXY. A peer without an incoming port must call this archive, or a relay.",
  "tls-failed": "Use the peer's federation port or its https web address. This port does not offer usable TLS.",
  "tunnel-absent":
    "Check the web address and its path. The peer needs a release with tunnels, and a proxy that passes WebSockets.",
  "tunnel-blocked": "Ask the peer's administrators to pass WebSockets (Upgrade and Connection) at their load balancer.",
  "tunnel-unavailable": "The load balancer does not reach the archive. Ask the peer's administrators whether it runs.",
  "reverse-absent":
    "A peer without an incoming port must call this archive. Ask its administrators to add this archive, and to run the same check.",
  "reverse-failed":
    "The peer holds a connection, but opens no further one. Ask its administrators to run the same check.",
  "relay-absent": "If neither archive has an incoming port, ask a peer of both to switch relaying on.",
  "relay-down": "Run the same check for the relay. A peer without an incoming port may be reachable only through it.",
  "relay-unused":
    "Ask the peer's administrators whether it runs, and to run the same check for the relay. The peer and the relay must trust each other.",
  "relay-failed": "Try again. If it persists, ask the administrators of the relay to check its limits and its log.",
  "not-an-archive": "Check the address and its path: what responds there does not complete the handshake.",
  "tls-intercepted":
    "A load balancer or a proxy ends TLS. Use the peer's web address, or ask its administrators to pass TLS through.",
  "other-archive":
    "Another archive responds there. Confirm the node ID with the peer's administrators, and correct it or the address.",
  "own-address": "The address leads to this archive. Use that of the peer.",
  "pin-mismatch": "Confirm the new certificate key with the peer's administrators, and update the pins.",
  version: "Upgrade whichever archive is older.",
  "certificate-refused":
    "Ask the peer for a certificate from an authority that this archive trusts, or trust its authority.",
  "not-approved-here": "Confirm the node ID with the peer's administrators, and add or approve the peer.",
  "blocked-here": "Unblock the peer, unless its owner has revoked this identity.",
  "suspended-here": "End the suspension in the peer's entry.",
  "conditions-here": "Change the conditions of trust in the peer's entry.",
  "not-approved-there": "Send this archive's node ID to the peer's administrators, and ask them to approve it.",
  "refused-there": "Ask the peer's administrators to add this archive, or to unblock it.",
  "rate-limited": "Try again later.",
  "clock-off": "Synchronise the clock with NTP. Archives cannot connect if their clocks differ by more than two days.",
  "not-reachable":
    "The peer cannot search or copy from this archive. Correct --public-url or --advertise, or open the port.",
} as const;
export type CheckProblemCode = keyof typeof CHECK_REMEDIES;
