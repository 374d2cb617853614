/** A copy map with every kind of holder, for tests of what presents it. */
import type { CopyHolder, CopyMap, FileCopies } from "../../../node/src/contract/reports/copy-map.ts";

const of = (files: number) => ({ files, bytes: files * 850_000_000 });
const VERIFIED = { lastVerifiedAt: "2030-01-09T08:15:00Z", allVerifiedSince: "2029-12-20T00:00:00Z" };
const [OWN, CITY, STATE] = ["aa".repeat(32), "bb".repeat(32), "cc".repeat(32)];

const holder = (nodeId: string, name: string, files: number, more: Partial<CopyHolder>): CopyHolder => ({
  ...{ nodeId, name, isSelf: false, isOwner: false, state: "current" },
  ...{ claimed: of(files), verified: of(files), damaged: of(0), ...VERIFIED, ...more },
});

export const SAMPLE_COPY_MAP: CopyMap = {
  summary: {
    safety: { state: "at-risk", cause: "stalled" },
    ...{ collection: "news", state: "TooFew", isMirror: false, minCopies: 3, targetCopies: 3, holders: 4 },
    ...{ ...of(1204), fewestCopies: 1, filesAtRisk: 204, bytesAtRisk: of(204).bytes },
  },
  computedAt: "2030-01-10T00:00:00Z",
  verified: [2, 202, 1000].map((files, at) => ({ copies: at + 1, ...of(files) })),
  claimed: [2, 190, 1012].map((files, at) => ({ copies: at + 1, ...of(files) })),
  holders: [
    holder(OWN, "National Library", 1204, { isSelf: true, isOwner: true }),
    holder(CITY, "City Archive", 1202, {
      damaged: of(2),
      audits: { confirmed: of(96), failedFiles: 1, lastAuditAt: "2030-01-09T22:40:00Z" },
      verification: {
        ...{ state: "running", requestedAt: "2030-01-09T23:00:00Z" },
        ...{ checked: of(700), total: of(1202), damagedFiles: 2 },
      },
    }),
    holder("dd".repeat(32), "University Library", 1012, { verified: of(1000) }),
    holder(STATE, "State Archive", 640, { state: "unreachable", lastContactAt: "2030-01-02T00:00:00Z" }),
  ],
  indexes: [
    {
      ...{ nodeId: "ee".repeat(32), name: "Consortium Search", collection: "library-news" },
      ...{ isSelf: false, isReachable: true, version: 7, files: 1180, missingFiles: 24 },
    },
  ],
};

export const sampleFileCopies = (number: number, filename: string): FileCopies => ({
  hash: number.toString(16).padStart(64, "e"),
  size: 850_000_000,
  filename,
  verifiedBy: [OWN],
  claimedBy: [STATE],
  damagedAt: [CITY],
});
