/** The trust document determines from which peers copies can be fetched. */
import { expect, test } from "vitest";
import type { TrustDocument } from "../contract/documents/documents.ts";
import { copySites } from "./copy-sites.ts";
import { Trust } from "./peers/trust.ts";

const NAMED = "a".repeat(64);
const REVOKED = "b".repeat(64);
const OVER = "c".repeat(64);

test("a peer that is revoked, or whose trust has expired, does not count as responding", () => {
  const document: TrustDocument = {
    sequence: 1,
    issuedAt: "2026-11-24T00:00:00Z",
    node: "n",
    digest: "",
    mode: "Private",
    require: "Key",
    entries: [
      { nodeID: NAMED, pins: [] },
      { nodeID: REVOKED, pins: [] },
      { nodeID: OVER, pins: [], notAfter: "2026-11-25T00:00:00Z" },
    ],
    revoked: [REVOKED],
  };
  const trust = new Trust(
    () => document,
    () => "",
    () => Date.UTC(2026, 11, 1),
  );
  const peers = { own: undefined as never, table: { get: () => undefined } as never, trust };
  const sites = copySites(peers, { gossip: { stateOf: () => "alive" } as never });
  expect([NAMED, REVOKED, OVER].map((nodeId) => sites.of(nodeId).answers)).toEqual([true, false, false]);
});
