/** A sample of each message between operator and node, with every field set, for compatibility tests. */
import type { AdminStatus } from "../../../node/src/contract/admin/admin-api.ts";
import { DEFAULT_LIMITS, type NodeConfig } from "../../../node/src/contract/config/config-schema.ts";
import type { FederationDocument, TrustDocument } from "../../../node/src/contract/documents/documents.ts";
import { documentDigest } from "../../../node/src/contract/documents/sequenced-documents.ts";

const ID = "a".repeat(64);
const PIN = `sha256:${"b".repeat(64)}`;
const URL_OF_PEER = "https://archive.example.org/api/v1/federation";
const ISSUE = { sequence: 7, issuedAt: "2026-11-24T00:00:00Z" };

export const NODE_CONFIG_SAMPLE: NodeConfig = {
  schemaVersion: 1,
  name: "library",
  dataDir: "/data",
  capabilities: ["crawl", "store", "search", "index"],
  collections: [{ name: "default", access: "Federation", embargoSeconds: 60, exclude: ["org,example)/private"] }],
  listen: {
    federation: "0.0.0.0:8443",
    web: "0.0.0.0:8080",
    replay: "0.0.0.0:8081",
    admin: "0.0.0.0:8444",
    metrics: "0.0.0.0:9090",
  },
  files: { keys: "/keys", access: "/access", trust: "/trust", federation: "/federation", adminTls: "/admin" },
  limits: DEFAULT_LIMITS,
  logLevel: "info",
};

function issued<T extends object>(content: T) {
  return { ...ISSUE, ...content, digest: documentDigest(content) };
}

export const SAMPLE_DOCUMENTS: { readonly trust: TrustDocument; readonly federation: FederationDocument } = {
  trust: issued({
    node: "library",
    mode: "Private" as const,
    require: "KeyOrCA" as const,
    entries: [{ nodeID: ID, pins: [PIN], notBefore: ISSUE.issuedAt, notAfter: ISSUE.issuedAt, peerUID: "uid" }],
    revoked: [ID],
    authorities: ["-----BEGIN CERTIFICATE-----\n"],
    peerAuthorities: ["-----BEGIN CERTIFICATE-----\n"],
    conditional: [{ nodeID: ID, pins: [], authorities: [PIN], minVersion: "1.0" }],
  }),
  federation: issued({
    node: "library",
    peers: [
      {
        nodeID: ID,
        endpoints: [URL_OF_PEER],
        pins: [PIN],
        region: "east",
        weight: 100,
        suspend: true,
        roles: ["search"],
      },
    ],
    policies: [
      {
        name: "copies",
        uid: "uid",
        peers: [ID],
        include: ["default"],
        exclude: ["private"],
        intervalSeconds: 60,
        schedule: "0 3 * * *",
        timeZone: "Europe/Berlin",
        maxItemBytes: 1_000,
        jitterSeconds: 5,
        windows: [{ start: "22:00", end: "06:00", days: ["Mon" as const], maxBytesPerSecond: 1_000 }],
        maxBytesPerSecond: 1_000_000,
        maxBytesPerDay: 10_000_000,
        maxTransfers: 2,
        backoff: { minSeconds: 1, maxSeconds: 60 },
        deadlineSeconds: 3_600,
        onlySound: true,
        sameName: "KeepLocal" as const,
        replication: { minCopies: 2, targetCopies: 3, maxCopies: 5 },
      },
    ],
    dryRuns: [{ name: "tried", intervalSeconds: 60 }],
    announcements: [{ name: "told", intervalSeconds: 60 }],
    region: "west",
    seeds: [URL_OF_PEER],
    addresses: [URL_OF_PEER],
    advertised: URL_OF_PEER,
    discovery: { mode: "Propose" as const, maxPeers: 200, deny: [ID] },
    search: { maxPeers: 16, timeoutMs: 2_000 },
    limits: {
      timeZone: "Europe/Berlin",
      replication: { maxBytesPerSecond: 1_000_000 },
      repair: { maxBytesPerSecond: 1_000_000 },
      serve: { maxBytesPerSecond: 1_000_000, windows: [{ start: "08:00", end: "18:00", maxBytesPerSecond: 1_000 }] },
    },
  }),
};

export const SAMPLE_STATUS: AdminStatus = {
  nodeID: ID,
  version: "0.1.0",
  configDigest: PIN,
  phase: "Serving",
  message: "",
  contract: 1,
  replayMode: "SiteHosts",
  settings: { problems: [] },
  trust: { sequence: 7, digest: PIN },
  federation: { sequence: 7, digest: PIN },
  certificate: { notAfter: ISSUE.issuedAt, serial: "01" },
  delegationNotAfter: ISSUE.issuedAt,
};
