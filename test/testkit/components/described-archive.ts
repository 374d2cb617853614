/** The real sources of problems and the status page, for an archive whose state a test describes. */

import type {
  DamagedFile,
  FederationState,
  MirrorWithFiles,
} from "../../../node/src/features/operate/status/archive-state.ts";
import { statePage } from "../../../node/src/features/operate/status/pages.ts";
import { ProblemList } from "../../../node/src/features/operate/status/problem-list.ts";
import { problemSources } from "../../../node/src/features/problems.ts";
import type { NodeServices } from "../../../node/src/features/services.ts";
import { NodeState } from "../../../node/src/platform/lifecycle/node-state.ts";
import type { Language } from "../../../node/src/web/ui/language.ts";

export interface DescribedArchive extends Omit<FederationState, "nowMs"> {
  readonly damagedFile?: DamagedFile;
  readonly mirrors?: readonly MirrorWithFiles[];
  readonly undecidedRequests?: number;
  readonly failedCrawls?: readonly string[];
  readonly unusableSessions?: readonly string[];
  readonly withdrawals?: readonly { readonly collection: string; readonly address: string; readonly from?: string }[];
}

export const PEER = "ab".repeat(32);
export const inDays = (days: number): string => new Date(Date.now() + days * 86_400_000).toISOString();

export const HEALTHY: DescribedArchive = {
  status: {
    nodeID: "cd".repeat(32),
    version: "1.0.0",
    phase: "Serving",
    replayMode: "SiteHosts",
    certificate: { notAfter: inDays(60), serial: "1" },
    delegationNotAfter: inDays(60),
  },
  trust: { mode: "Private", revoked: [] },
  federation: { peers: [{ nodeID: PEER, endpoints: ["https://peer.example/api/v1/federation"] }], policies: [] },
  peers: { peers: [{ nodeID: PEER, state: "alive", trust: "verified" }], addresses: [] },
  peerName: (nodeId) => (nodeId === PEER ? "peer.example" : "new.example"),
  discoveries: { discoveries: [], overBudget: false },
  policies: { policies: [] },
  damaged: [],
  collections: ["web"],
  owner: { kind: "file", archive: "library" },
  configProblems: [],
  copySummaries: [],
};

function needsOf(archive: DescribedArchive): NodeServices {
  const { damagedFile, mirrors = [], failedCrawls = [], unusableSessions = [] } = archive;
  const failed = { owner: "file", state: "unreachable", settings: {} };
  const services = {
    collectionList: { all: () => archive.collections.map((name) => ({ name })), allAsWritten: () => [] },
    hollowRevisits: { summaryOf: () => undefined },
    holdings: { filesOf: async () => damagedFile?.collections.map((collection) => ({ collection })) },
    blobs: { blob: async () => ({ ...damagedFile, fault: damagedFile?.isMissing ? "missing" : "damaged" }) },
    settings: { problems: () => [], list: () => [], entries: () => [], get: () => undefined },
    withdrawnPages: { of: () => archive.withdrawals ?? [] },
  };
  const requests = Array.from({ length: archive.undecidedRequests ?? 0 }, () => ({ state: "received" }));
  return {
    ...services,
    services,
    owner: archive.owner,
    logins: { tokens: { all: () => [] } },
    archiveState: () => archive,
    copies: { summaries: () => archive.copySummaries },
    mirrors: { list: async () => mirrors },
    collectionHolders: { full: () => [], plain: () => [], known: () => [] },
    policyProgress: { sources: { consents: { list: () => [] }, holders: { widening: () => [] } } },
    mirrorFiles: async () => undefined,
    groups: { views: () => [] },
    campaigns: { all: () => [] },
    otherArchives: { all: () => [] },
    archiveCopies: { all: () => [] },
    identityExports: { state: () => ({ isDue: false }) },
    trash: { toReview: async () => [] },
    erasures: { list: () => [], missingCopies: () => [] },
    withdrawalRequests: { received: { all: () => requests } },
    crawls: {
      all: async () => failedCrawls.map((id) => ({ ...failed, id })),
      sessions: { list: async () => unusableSessions.map((name) => ({ name, condition: "expired" })) },
    },
  } as unknown as NodeServices;
}

export function problemsOf(change: Partial<DescribedArchive>, language: Language = "en", state = new NodeState()) {
  const needs = needsOf({ ...HEALTHY, ...change });
  const parts = { state, monotonicMs: () => 0, logger: { warn: () => {} } };
  return new ProblemList({ ...parts, sources: (...query) => problemSources(needs, ...query) }).read(language);
}

export async function statusPageOf(change: Partial<DescribedArchive>, language: Language = "en"): Promise<string> {
  const lists = { mirrors: [], damage: { count: 0, files: [] }, campaigns: { campaigns: [] } };
  const problems = await problemsOf(change, language);
  return statePage({ ...HEALTHY, ...change, ...lists, problems, nowMs: Date.now() }, language);
}
