/** What the status page reports as needing attention. */
import { expect, test } from "vitest";
import { bucketMessage } from "../../contract/backup-messages.ts";
import type { MissingReason } from "../../contract/federation-reports.ts";
import type { StatePage } from "./archive-state.ts";
import { attentionItems, statePage } from "./pages.ts";
import { problemsOf } from "./problems.ts";

const PEER = "ab".repeat(32);
const HEALTHY: StatePage = {
  status: {
    nodeID: "cd".repeat(32),
    version: "1.0.0",
    phase: "Serving",
    message: "",
    certificate: { notAfter: "2030-03-01T00:00:00Z", serial: "1" },
    delegationNotAfter: "2030-03-01T00:00:00Z",
  },
  trust: { mode: "Private", revoked: [] },
  federation: { peers: [{ nodeID: PEER, endpoints: ["https://peer.example/api/v1/federation"] }], policies: [] },
  peers: { peers: [{ nodeID: PEER, state: "alive", trust: "verified" }], addresses: [] },
  peerName: (nodeId) => (nodeId === PEER ? "peer.example" : "new.example"),
  discoveries: { discoveries: [], overBudget: false },
  policies: { policies: [] },
  copies: [],
  damaged: [],
  damagedFiles: [],
  collections: ["web"],
  owner: { kind: "file", archive: "library" },
  undecidedRequests: 0,
  failedCrawls: [],
  unusableSessions: [],
  configProblems: [],
  misdatedWithdrawals: [],
  settingProblems: [],
  copySummaries: [],
  nowMs: Date.parse("2030-01-01T00:00:00Z"),
};
const DEAD: Partial<StatePage> = {
  peers: { peers: [{ nodeID: PEER, state: "dead", trust: "unknown" }], addresses: [] },
};
const APPLICANT: Partial<StatePage> = {
  discoveries: {
    discoveries: [
      { nodeID: "ef".repeat(32), endpoints: ["https://new.example"], capabilities: [], source: "handshake" },
    ],
    overBudget: false,
  },
};

const FILE = { hash: PEER, filename: "a.warc", collections: ["web"] };

function idlePolicy(collection: string, suspend = false): Partial<StatePage> {
  return {
    federation: {
      peers: [{ nodeID: PEER, endpoints: ["https://peer.example"], suspend }],
      policies: [{ name: "copies", include: [collection] }],
    },
    policies: { policies: [{ name: "copies", targets: [], targetsOmitted: 0 }] },
  };
}

function copyingWith(reason: MissingReason, more = {}): Partial<StatePage> {
  const target = { peer: PEER, collection: "web", state: "Incomplete", reason, ...more } as const;
  return {
    policies: { policies: [{ name: "copies", uid: "uid", targets: [target, target], targetsOmitted: 0 }] },
    copies: [{ name: "copies", peer: PEER, collection: "web", wanted: 5, held: 3, missing: [], missing_bytes: 2_000 }],
  };
}

const UNCONTINUED = { uncontinued: [{ backup: "2026-12-20T02:30:00Z", archive: "a".repeat(64), files: 558 }] };

test.each<[string, Partial<StatePage>]>([
  ["peer.example: Unreachable", DEAD],
  ["new.example: Waiting for approval", APPLICANT],
  ...(["refused", "access-wider", "corrupt", "disk-reserve"] as const).map((reason): [string, Partial<StatePage>] => [
    "Policy copies: web from peer.example: Incomplete",
    copyingWith(reason),
  ]),
  ["Policy copies: web from peer.example: Stopped by restrictions", copyingWith("refused", { isRestricted: true })],
  [
    "Copy of web at peer.example: Stopped by restrictions",
    { policies: { policies: [], stoppedPeers: [{ peer: PEER, collection: "web" }] } },
  ],
  ["a.warc: Damaged", { damaged: [PEER], damagedFiles: [{ ...FILE, isMissing: false }] }],
  ["a.warc: Missing", { damaged: [PEER], damagedFiles: [{ ...FILE, isMissing: true }] }],
  ["Policy copies: Unknown collection", idlePolicy("wbe")],
  ["Bucket for backups: Cannot be used", { status: { ...HEALTHY.status, backup: { problem: "wrong key" } } }],
  [
    "2026-12-20T02:30:00Z: Not continued",
    {
      status: {
        ...HEALTHY.status,
        message: bucketMessage(UNCONTINUED) ?? "",
        backup: UNCONTINUED,
      },
    },
  ],
  ["Latest backup: Failed", { status: { ...HEALTHY.status, backup: { result: "Failed", message: "no bucket" } } }],
  [
    "TLS certificate: Expires soon",
    { status: { ...HEALTHY.status, certificate: { notAfter: "2030-01-03T00:00:00Z", serial: "1" } } },
  ],
  ["Signing key: Expired", { status: { ...HEALTHY.status, delegationNotAfter: "2029-12-31T00:00:00Z" } }],
  ["Withdrawal requests: 2 to decide", { undecidedRequests: 2 }],
  ["Crawl news: No page captured", { failedCrawls: ["news"] }],
  ["Setting /logLevl: Unknown", { configProblems: [{ path: "/logLevl", closedCollections: [] }] }],
  ["Withdrawal of a.example: Invalid date", { misdatedWithdrawals: [{ collection: "web", address: "a.example" }] }],
  ["Site login forum: No longer usable", { unusableSessions: ["forum"] }],
])("%s is listed once, with a next step", (expected, change) => {
  const items = attentionItems({ ...HEALTHY, ...change }, "en");
  expect(items.map(({ name, state }) => `${name}: ${state}`)).toEqual([expected]);
  expect(items[0]?.nextStep).toBeDefined();
});

test.each<[string, Partial<StatePage>]>([
  ["a healthy archive", {}],
  ["a queued copy", copyingWith("queued")],
  ["a blocked peer", { ...DEAD, trust: { mode: "Private", revoked: [PEER] } }],
  [
    "a suspended peer",
    { ...DEAD, federation: { peers: [{ nodeID: PEER, endpoints: [], suspend: true }], policies: [] } },
  ],
  ["a visitor of a public archive", { ...APPLICANT, trust: { mode: "Public", revoked: [] } }],
])("%s needs no attention", (_name, change) => {
  expect(statePage({ ...HEALTHY, ...change }, "en")).toContain("Nothing needs your attention");
});

test.each<[string, Partial<StatePage>]>([
  ["The peer peer.example is blocked.", { ...idlePolicy("web", true), trust: { mode: "Private", revoked: [PEER] } }],
  ["The peer peer.example is suspended.", idlePolicy("web", true)],
  ["collections that this archive lacks: wbe.", idlePolicy("wbe")],
])("a policy without targets names the cause: %s", (cause, change) => {
  const page = statePage({ ...HEALTHY, ...change }, "en");
  expect(page).toContain(cause);
  expect(page).not.toContain("No peer that the policy selects");
});

test("a delayed copy shows its progress and the reason", () => {
  const page = statePage({ ...HEALTHY, ...copyingWith("quota") }, "de");
  expect(page).toContain("3 von 5 Dateien kopiert · noch 2,0 KB");
  expect(page).toContain("Das Tageskontingent ist aufgebraucht");
});

test("under Kubernetes, the page shows manifests and kubectl commands instead of those of the node", () => {
  const state = { ...HEALTHY, ...APPLICANT, ...copyingWith("refused") };
  const page = statePage({ ...state, owner: { kind: "kubernetes", archive: "library" } }, "en");
  for (const text of [
    "kind: FederationPeer",
    "kubectl describe syncpolicy copies",
    "kubectl edit archivenode library",
  ]) {
    expect(page).toContain(text);
  }
  expect(page).not.toContain("archive-node ");
  expect(statePage(state, "en")).not.toContain("kubectl");
});

test("a running transfer shows its files, bytes, rate and remaining time", () => {
  const counts = { filesDone: 3, filesLeft: 2, bytesDone: 1e6, bytesLeft: 9e6, bytesPerSecond: 1e5 };
  const transfers = [{ kind: "policy", name: "copies", collection: "web", ...counts, remainingSeconds: 90 } as const];
  const page = statePage({ ...HEALTHY, ...copyingWith("transferring"), transfers }, "en");
  for (const fact of ["Files: 3 of 5", "1.0 MB of 10 MB", "100 KB/s", "about 2 min left"]) expect(page).toContain(fact);
});

test("a policy that has copied everything is not up to date while the collection has too few copies", () => {
  const targets = [{ peer: PEER, collection: "web", state: "Synced" } as const];
  const page = (state: "Enough" | "Unattainable") => {
    const copySummaries = [{ collection: "web", state, isMirror: false, minCopies: 3, holders: 2 }];
    const policies = { policies: [{ name: "copies", targets, targetsOmitted: 0 }] };
    return statePage({ ...HEALTHY, policies, copySummaries }, "en");
  };
  expect(page("Enough")).toContain("Up to date");
  expect(page("Unattainable")).not.toContain("Up to date");
});

test("the list of problems adds red copy maps and single crawls to those of the page", () => {
  expect(problemsOf(HEALTHY, [])).toEqual([]);
  const copySummaries = [{ collection: "news", state: "TooFew", isMirror: true, files: 2, filesAtRisk: 1 }] as const;
  const page = { ...HEALTHY, undecidedRequests: 1, failedCrawls: ["a&b"], copySummaries };
  expect(attentionItems(page, "en")).toHaveLength(2);
  expect(problemsOf(page, ["a&b", "single"]).map(({ severity, subject }) => `${severity} ${subject}`)).toEqual([
    expect.stringMatching(/^error .*a&b/),
    expect.stringMatching(/^error .*news/),
    expect.stringMatching(/^warning /),
    expect.stringMatching(/^warning .*single/),
  ]);
});
