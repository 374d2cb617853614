/** What the page of a mirror says, and when it offers adoption. */
import { expect, test } from "vitest";
import { CLOSED_RULES } from "../../../contract/collections/collection-rules.ts";
import type { MirrorStatus, PendingConsent } from "../../../contract/reports/mirror-status.ts";
import type { MirrorFiles } from "../../../federation/sync/mirrors/mirror-source.ts";
import { mirrorInputs } from "./forms.ts";
import { mirrorPage } from "./pages.ts";
import { mirrorItems } from "./status-items.ts";

const MIRROR = { name: "diaries-abababab", peer: "ab".repeat(32), collection: "diaries" };
const STATUS: MirrorStatus = {
  ...MIRROR,
  state: "Following",
  suspended: false,
  dark: false,
  version: 1,
  files: 41,
  bytes: 1,
  holders: [],
  pending: [],
};

function wordsOf(change: Partial<MirrorStatus>, copying: Partial<MirrorFiles> = {}): string {
  const files: MirrorFiles = {
    state: "Synced",
    missingFiles: 0,
    missingBytes: 0,
    filesElsewhere: 0,
    sources: [],
    ...copying,
  };
  const page = {
    status: { ...STATUS, ...change },
    entry: { value: { ...MIRROR, quota: 1 << 20 }, owner: "file" },
    copying: new Map([[MIRROR.name, files]]),
    waiting: { decisions: [], failures: [] },
    archive: { kind: "kubernetes", archive: "city" },
    formToken: "",
    peerName: () => "Town Museum",
    titleOf: () => "Diaries",
    isReadable: () => true,
  } as const;
  return mirrorPage(page, "en").replace(/<[^>]*>/g, "");
}

test("a refusal names the owner and the collection, and says what becomes of the files", () => {
  const words = wordsOf({}, { state: "Failed", reason: "refused" });
  expect(words).toContain("Town Museum does not let this archive copy “Diaries”.The 41 files here are kept.");
  expect(words).not.toMatch(/Failed|denies access|1Mi/);
});

test.each<[Partial<MirrorStatus>, boolean]>([
  [{ state: "Closed", reason: "owner-left" }, true],
  [{ state: "Closed", reason: "deleted" }, false],
  [{ state: "OwnerUnreachable" }, true],
  [{ state: "Refused" }, true],
  [{ state: "Removed" }, true],
  [{ state: "Closed", reason: "trashed" }, false],
  [{ state: "OwnerUnreachable", indexOnly: true }, false],
])("%o is not up to date, and offers adoption: %s", (change, isOffered) => {
  expect(wordsOf(change).includes("The owner will not return")).toBe(isOffered);
  expect(wordsOf(change)).not.toContain("up to date");
});

test("the rules that close a deleted collection are not shown as an embargo", () => {
  const change: PendingConsent = {
    kind: "opening",
    id: "1",
    summary: "",
    from: CLOSED_RULES,
    to: { access: "Public", embargoSeconds: 0, exclude: [] },
    pages: 0,
    files: 0,
    examples: [],
  };
  const words = wordsOf({ declined: [change] });
  expect(words).toContain("Town Museum offers “Diaries” again");
  expect(wordsOf({ declined: [{ ...change, fromTrash: true }] })).toContain("restored “Diaries” from its trash");
  expect(words).not.toContain("365");
});

test.each([
  ["trashed", "waiting"],
  ["deleted", "mirror-not-following"],
] as const)("the mirror of a %s collection has the level %s", (reason, level) => {
  const status: MirrorStatus = { ...STATUS, state: "Closed", reason, message: "it is closed" };
  expect(mirrorItems([{ status, files: undefined }], () => "Town Museum", "en")).toMatchObject([{ level }]);
});

test("the form spells out the units of sizes", () => {
  expect(JSON.stringify(mirrorInputs({ quota: "1Mi", bandwidth: "7MB" }, "en"))).toMatch(/1 MiB.*7 MB/);
});
