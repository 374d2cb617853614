/**
 * Attacks on peering, each with the code that prevents it and the test that fails without that code. A guard is text
 * that occurs once in a source file; `replacement` is substituted for it to disable the guard.
 */

export interface Attack {
  readonly name: string;
  readonly guard: { readonly file: string; readonly text: string; readonly replacement: string };
  readonly test: string;
}

const PEERS = "node/src/federation/peers";
const ASFP = "node/src/protocol";
const REPLAY = `${PEERS}/signed-calls.test.ts`;
const HANDSHAKE = "test/node/federation/handshake.test.ts";
const LISTENER = "node/src/web/listener.test.ts";
const OUTGOING = "node/src/platform/outgoing";
const DIALLER = { file: `${OUTGOING}/tls-dialler.ts`, test: `${OUTGOING}/tls-dialler.test.ts` };

export const ATTACKS: readonly Attack[] = [
  {
    name: "a signed call is replayed to another node",
    guard: {
      file: `${PEERS}/signed-calls.ts`,
      text: "request.headers[SIGNATURES.toHeader] !== nodeId()",
      replacement: "false",
    },
    test: REPLAY,
  },
  {
    name: "a signed call is replayed to another replica",
    guard: { file: `${PEERS}/signed-calls.ts`, text: "if (!isNew) throw", replacement: "if (false) throw" },
    test: REPLAY,
  },
  {
    name: "a signed call is replayed to another path",
    guard: {
      file: `${ASFP}/message-signature.ts`,
      text: '"@authority",\n  "@path",\n  "@query"',
      replacement: '"@query"',
    },
    test: REPLAY,
  },
  {
    name: "a man in the middle relays a handshake",
    guard: {
      file: `${ASFP}/handshake.ts`,
      text: 'channel: Buffer.from(channel).toString("base64url"),',
      replacement: "",
    },
    test: HANDSHAKE,
  },
  {
    name: "an expired challenge is answered",
    guard: {
      file: `${ASFP}/sealed.ts`,
      text: 'return nowMs < head.expiryMs ? "valid" : "expired";',
      replacement: 'return "valid";',
    },
    test: `${ASFP}/sealed.test.ts`,
  },
  {
    name: "a man in the middle downgrades versions and features",
    guard: {
      file: `${ASFP}/handshake.ts`,
      text: "features: { from: offered.features, to: answered.features },",
      replacement: "",
    },
    test: HANDSHAKE,
  },
  {
    name: "unknown peers advertise a victim's address",
    guard: {
      file: `${PEERS}/dial-backs.ts`,
      text: "if (waitMs > 0) throw unproven(endpoint, waitMs);",
      replacement: "void waitMs;",
    },
    test: "test/node/federation/forged-endpoint.test.ts",
  },
  {
    name: "unknown peers advertise addresses inside the node's network",
    guard: {
      file: `${OUTGOING}/connection-plan.ts`,
      text: 'if (reason !== undefined) throw new PeerError("ADDRESS_FORBIDDEN"',
      replacement: 'if (false) throw new PeerError("ADDRESS_FORBIDDEN"',
    },
    test: "test/node/federation/learnt-addresses.test.ts",
  },
  {
    name: "hostile URLs in all their spellings",
    guard: { file: `${OUTGOING}/address-filter.ts`, text: 'if (range !== "unicast")', replacement: "if (false)" },
    test: `${OUTGOING}/address-filter.test.ts`,
  },
  {
    name: "DNS rebinding: a second lookup returns another address",
    guard: { file: `${OUTGOING}/open-socket.ts`, text: "host, port, lookup,", replacement: "host, port," },
    test: DIALLER.test,
  },
  {
    name: "a TLS session is resumed by another identity",
    guard: { file: DIALLER.file, text: "if (socket.isSessionReused()) throw", replacement: "if (false) throw" },
    test: DIALLER.test,
  },
  {
    name: "oversized requests",
    guard: {
      file: "node/src/features/federate/peer-api/handshake.ts",
      text: "bodyLimit: ASFP_LIMITS.handshakeBodyBytes,",
      replacement: "",
    },
    test: HANDSHAKE,
  },
  {
    name: "slow requests",
    guard: {
      file: "node/src/web/app.ts",
      text: "headersTimeout: HTTP_LIMITS.headerMs,",
      replacement: "headersTimeout: 0,",
    },
    test: "test/node/web/http-edge.test.ts",
  },
  {
    name: "bodies that never end",
    guard: {
      file: "node/src/web/app.ts",
      text: "limitBodyTime(app, options.bodyMs ?? HTTP_LIMITS.bodyMs);",
      replacement: "void limitBodyTime;",
    },
    test: LISTENER,
  },
  {
    name: "one network exhausts a node's connections",
    guard: {
      file: "node/src/web/limits/open-connections.ts",
      text: "if (size > largest.size) largest = { name, size };",
      replacement: "largest = { name, size };",
    },
    test: LISTENER,
  },
  {
    name: "one network exhausts a node's download slots",
    guard: {
      file: "node/src/web/limits/untrusted-slots.ts",
      text: "limit: perGroup }",
      replacement: "limit: total }",
    },
    test: "test/node/archive/untrusted-downloads.test.ts",
  },
  {
    name: "Sybil nodes promise to keep files, and disappear",
    guard: {
      file: "node/src/federation/sync/replication/free-copy.ts",
      text: "peers().filter(isTrusted)",
      replacement: "peers().filter(() => isTrusted)",
    },
    test: "test/models/copies.sim.test.ts",
  },
  {
    name: "Sybil nodes claim to have all files",
    guard: {
      file: "node/src/federation/sync/replication/placement.ts",
      text: "held.filter(({ isTrusted }) => isTrusted)",
      replacement: "held",
    },
    test: "test/models/copies.sim.test.ts",
  },
  {
    name: "malformed requests that parsers interpret differently",
    guard: { file: "node/src/start/apps/public-app.ts", text: "  addStrictJson(app);", replacement: "" },
    test: "test/node/federation/conformance.test.ts",
  },
  {
    name: "false suspicion: a live node is reported dead",
    guard: {
      file: "node/src/federation/gossip/piggyback.ts",
      text: "if (ofOwn !== undefined) refute(ofOwn.suspicion.incarnation);",
      replacement: "void refute;",
    },
    test: "test/models/sybils.sim.test.ts",
  },
  {
    name: "a burst of forged gossip fills the table of peers",
    guard: {
      file: "node/src/federation/gossip/relayed-records.ts",
      text: "return introduced.size < GOSSIP_LIMITS.newPerSource;",
      replacement: "return true;",
    },
    test: "test/models/sybils.sim.test.ts",
  },
  {
    name: "a burst of forged gossip fills etcd",
    guard: {
      file: "operator/src/controllers/discovery/budget.ts",
      text: "if (waitMs > 0) return",
      replacement: "if (false) return",
    },
    test: "test/integration/federation-discovery.test.ts",
  },
  {
    name: "eclipse: all gossip that a node receives comes from one owner",
    guard: {
      file: "node/src/federation/gossip/partners.ts",
      text: "firstOf(inRandomOrder(anchors, random), (nodeId) => nodeId !== tried)",
      replacement: "firstOf([], isTried)",
    },
    test: "test/models/eclipse.sim.test.ts",
  },
];
