/** Citations at unapproved members that stall or fail. */
import { hash } from "node:crypto";
import { afterEach, expect, test, vi } from "vitest";
import type { ViewReader } from "../../../archive/reader.ts";
import type { View } from "../../../archive/services/view.ts";
import { aborted } from "../../../platform/lifecycle/unless-aborted.ts";
import { type Lookup, resolveCitation } from "./resolve.ts";

const CITED = { url: "https://example.org/", timestamp: "20100101000000", digest: `sha256:${hash("sha256", "cited")}` };
const LOOKUP = {
  pages: { describe: async () => ({}) },
  logger: { warn: () => {} },
  signal: new AbortController().signal,
} as unknown as Lookup;

/** Each member is named after what it sends. All list the same digest, so the list names only the first. */
function viewOf(members: readonly string[], peers?: View["peers"], isBrowser = false): ViewReader {
  const asked = peers?.kind === "unapproved-members" ? members : [];
  const nearest = async (timestamp: string, url: string, signal: AbortSignal) => {
    const heldBy = peers?.nodeId;
    if (heldBy === "stalls") await aborted(signal);
    signal.throwIfAborted();
    if (heldBy === undefined || heldBy === "nothing") return undefined;
    if (heldBy === "only to browsers" && !isBrowser) throw new Error("not sent");
    const body = ReadableStream.from([Buffer.from(heldBy)]);
    return { url, timestamp, status: 200, headers: [], heldBy, body, [Symbol.asyncDispose]: async () => {} };
  };
  return {
    ...{ collections: [], spansArchives: true, nearest },
    narrowed: (narrowing: Pick<View, "peers">) => viewOf(members, narrowing.peers),
    accepting: () => viewOf(members, peers, true),
    listLocal: async () => [],
    listAll: async () => ({
      captures: asked.slice(0, 1).map((heldBy) => ({ ...CITED, heldBy })),
      archives: asked.map((nodeId) => ({ nodeId, hasAnswered: true })),
    }),
  } as unknown as ViewReader;
}

const resolveAt = (...members: readonly string[]) => resolveCitation(LOOKUP, viewOf(members), CITED);

afterEach(() => void vi.restoreAllMocks());

test("a member that stalls does not hide the copy of another", async () => {
  const found = await resolveAt("stalls", "nothing", "cited");
  expect(found).toMatchObject({ kind: "unconfirmed", others: [{ heldBy: "cited" }], peerCount: 3 });
});

test("a listed copy that does not arrive is not reported as absent", async () => {
  expect(await resolveAt("other content", "nothing")).toMatchObject({ kind: "absent", others: [] });
  expect(await resolveAt("nothing")).toMatchObject({ kind: "unreadable" });
  expect(await resolveAt("only to browsers")).toMatchObject({ kind: "unreadable" });
  const timeout = AbortSignal.timeout.bind(AbortSignal);
  vi.spyOn(AbortSignal, "timeout").mockImplementation((delayMs) => timeout(delayMs / 100));
  expect(await resolveAt("stalls", "nothing")).toMatchObject({ kind: "unreadable", peerCount: 2 });
});
