/** What the status page reports as needing attention. */
import { expect, test } from "vitest";
import {
  type DescribedArchive,
  HEALTHY,
  inDays,
  PEER,
  problemsOf,
  statusPageOf,
} from "../../../../../test/testkit/components/described-archive.ts";
import type { MissingReason } from "../../../contract/reports/federation-reports.ts";
import { NodeState } from "../../../platform/lifecycle/node-state.ts";

const DEAD: Partial<DescribedArchive> = {
  peers: { peers: [{ nodeID: PEER, state: "dead", trust: "unknown" }], addresses: [] },
};
const APPLICANT: Partial<DescribedArchive> = {
  discoveries: {
    discoveries: [
      { nodeID: "ef".repeat(32), endpoints: ["https://new.example"], capabilities: [], source: "handshake" },
    ],
    overBudget: false,
  },
};

const FILE = { hash: PEER, filename: "a.warc", collections: ["web"] };

function idlePolicy(collection: string, suspend = false): Partial<DescribedArchive> {
  return {
    federation: {
      peers: [{ nodeID: PEER, endpoints: ["https://peer.example"], suspend }],
      policies: [{ name: "copies", include: [collection] }],
    },
    policies: { policies: [{ name: "copies", targets: [], targetsOmitted: 0 }] },
  };
}

function copyingWith(reason: MissingReason, more = {}): Partial<DescribedArchive> {
  const target = { peer: PEER, collection: "web", state: "Incomplete", reason, ...more } as const;
  return {
    policies: { policies: [{ name: "copies", uid: "uid", targets: [target, target], targetsOmitted: 0 }] },
    copies: [{ name: "copies", peer: PEER, collection: "web", wanted: 5, held: 3, missing: [], missing_bytes: 2_000 }],
  };
}

const UNCONTINUED = { uncontinued: [{ backup: "2026-12-20T02:30:00Z", archive: "a".repeat(64), files: 558 }] };

test.each<[string, Partial<DescribedArchive>]>([
  ["peer.example: Unreachable", DEAD],
  ["new.example: Waiting for approval", APPLICANT],
  ...(["refused", "access-wider", "corrupt", "disk-reserve"] as const).map(
    (reason): [string, Partial<DescribedArchive>] => [
      "Policy copies: web from peer.example: Incomplete",
      copyingWith(reason),
    ],
  ),
  ["Policy copies: web from peer.example: Stopped by restrictions", copyingWith("refused", { isRestricted: true })],
  [
    "Copy of web at peer.example: Stopped by restrictions",
    { policies: { policies: [], stoppedPeers: [{ peer: PEER, collection: "web" }] } },
  ],
  ["a.warc: Damaged", { damaged: [PEER], damagedFile: { ...FILE, isMissing: false } }],
  ["a.warc: Missing", { damaged: [PEER], damagedFile: { ...FILE, isMissing: true } }],
  ["Policy copies: Unknown collection", idlePolicy("wbe")],
  ["Bucket for backups: Cannot be used", { status: { ...HEALTHY.status, backup: { problem: "wrong key" } } }],
  ["2026-12-20T02:30:00Z: Not continued", { status: { ...HEALTHY.status, backup: UNCONTINUED } }],
  ["Latest backup: Failed", { status: { ...HEALTHY.status, backup: { result: "Failed", message: "no bucket" } } }],
  [
    "TLS certificate: Expires soon",
    { status: { ...HEALTHY.status, certificate: { notAfter: inDays(2), serial: "1" } } },
  ],
  ["Signing key: Expired", { status: { ...HEALTHY.status, delegationNotAfter: inDays(-1) } }],
  ["Withdrawal requests: 2 to decide", { undecidedRequests: 2 }],
  ["Crawl news: No page captured", { failedCrawls: ["news"] }],
  ["Setting /logLevl: Unknown", { configProblems: [{ path: "/logLevl", closedCollections: [] }] }],
  [
    "Withdrawal of a.example: Invalid date",
    { withdrawals: [{ collection: "web", address: "a.example", from: "201435" }] },
  ],
  ["Site login forum: No longer usable", { unusableSessions: ["forum"] }],
])("%s is listed once, with a next step", async (expected, change) => {
  const problems = await problemsOf(change);
  expect(problems.map(({ subject, state }) => `${subject}: ${state}`)).toEqual([expected]);
  expect(await statusPageOf(change)).toMatch(/<li data-problem=(?:(?!<\/li>).)*Next step:/s);
});

test.each<[string, Partial<DescribedArchive>]>([
  ["a healthy archive", {}],
  ["a queued copy", copyingWith("queued")],
  ["a blocked peer", { ...DEAD, trust: { mode: "Private", revoked: [PEER] } }],
  [
    "a suspended peer",
    { ...DEAD, federation: { peers: [{ nodeID: PEER, endpoints: [], suspend: true }], policies: [] } },
  ],
  ["a visitor of a public archive", { ...APPLICANT, trust: { mode: "Public", revoked: [] } }],
])("%s needs no attention", async (_name, change) => {
  expect(await statusPageOf({ ...HEALTHY, ...change }, "en")).toContain("Nothing needs your attention");
});

test.each<[string, Partial<DescribedArchive>]>([
  ["The peer peer.example is blocked.", { ...idlePolicy("web", true), trust: { mode: "Private", revoked: [PEER] } }],
  ["The peer peer.example is suspended.", idlePolicy("web", true)],
  ["collections that this archive lacks: wbe.", idlePolicy("wbe")],
])("a policy without targets names the cause: %s", async (cause, change) => {
  const page = await statusPageOf({ ...HEALTHY, ...change }, "en");
  expect(page).toContain(cause);
  expect(page).not.toContain("No peer that the policy selects");
});

test("a delayed copy shows its progress and the reason", async () => {
  const page = await statusPageOf({ ...HEALTHY, ...copyingWith("quota") }, "de");
  expect(page).toContain("3 von 5 Dateien kopiert · noch 2,0 KB");
  expect(page).toContain("Das Tageskontingent ist aufgebraucht");
});

test("under Kubernetes, the page shows manifests and kubectl commands instead of those of the node", async () => {
  const state = { ...HEALTHY, ...APPLICANT, ...copyingWith("refused") };
  const page = await statusPageOf({ ...state, owner: { kind: "kubernetes", archive: "library" } }, "en");
  for (const text of [
    "kind: FederationPeer",
    "kubectl describe syncpolicy copies",
    "kubectl edit archivenode library",
  ]) {
    expect(page).toContain(text);
  }
  expect(page).not.toContain("archive-node ");
  expect(await statusPageOf(state, "en")).not.toContain("kubectl");
});

test("a running transfer shows its files, bytes, rate and remaining time", async () => {
  const counts = { filesDone: 3, filesLeft: 2, bytesDone: 1e6, bytesLeft: 9e6, bytesPerSecond: 1e5 };
  const transfers = [{ kind: "policy", name: "copies", collection: "web", ...counts, remainingSeconds: 90 } as const];
  const page = await statusPageOf({ ...HEALTHY, ...copyingWith("transferring"), transfers }, "en");
  for (const fact of ["Files: 3 of 5", "1.0 MB of 10 MB", "100 KB/s", "about 2 min left"]) expect(page).toContain(fact);
});

test("a policy that has copied everything is not up to date while the collection has too few copies", async () => {
  const targets = [{ peer: PEER, collection: "web", state: "Synced" } as const];
  const page = (state: "Enough" | "Unattainable") => {
    const copySummaries = [{ collection: "web", state, isMirror: false, minCopies: 3, holders: 2 }];
    const policies = { policies: [{ name: "copies", targets, targetsOmitted: 0 }] };
    return statusPageOf({ ...HEALTHY, policies, copySummaries }, "en");
  };
  expect(await page("Enough")).toContain("Up to date");
  expect(await page("Unattainable")).not.toContain("Up to date");
});

test("errors come first, and the red copy map of a mirror is one", async () => {
  const safety = { state: "at-risk", cause: "stalled" } as const;
  const copySummaries = [
    { collection: "news", state: "TooFew", safety, isMirror: true, files: 2, filesAtRisk: 1 },
  ] as const;
  const problems = await problemsOf({ undecidedRequests: 1, failedCrawls: ["a&b"], copySummaries });
  expect(problems.map(({ code }) => code)).toEqual(["mirror-at-risk", "crawl-failed", "withdrawal-requested"]);
});

test("a problem that a component reports and a feature describes is listed once", async () => {
  const state = new NodeState();
  state.reporter("backup-uncontinued")("this archive lacks files of its backup");
  const problems = await problemsOf({ status: { ...HEALTHY.status, backup: UNCONTINUED } }, "en", state);
  expect(problems).toMatchObject([{ code: "backup-uncontinued", subject: "2026-12-20T02:30:00Z" }]);
});

test("the backlog of text has an end that is marked as an estimate, and needs no attention", async () => {
  const textBacklog = { files: 1_200, bytes: 5e9, remainingSeconds: 5_400 };
  const page = await statusPageOf({ ...HEALTHY, textBacklog });
  for (const text of ["1,200 files", "about 1 h 30 min left (estimate)", "Nothing needs"]) expect(page).toContain(text);
  expect(await statusPageOf(HEALTHY)).not.toContain("Waiting to be indexed");
});
