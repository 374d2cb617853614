/** A replaced pin, for a process that begins while it still counts. */
import { API_VERSION, type ArchiveNode } from "@archivestream/crds";
import type { SecretObject } from "@archivestream/kube-runtime/client/secret-object.ts";
import { DOCUMENT_FILES, type TrustEntry } from "@archivestream/node/contract";
import { expect, test } from "vitest";
import { PinGrace } from "./pin-grace.ts";
import type { TrustContent } from "./trust-content.ts";

const SIGNAL = new AbortController().signal;
const OLD = `sha256:${"1".repeat(64)}`;
const NEW = `sha256:${"2".repeat(64)}`;
const metadata = { namespace: "archives", name: "alpha", uid: "alpha", resourceVersion: "1" };
const node = { apiVersion: API_VERSION, kind: "ArchiveNode", metadata, spec: {} } as ArchiveNode;

const wanting = (pin: string): TrustContent => {
  const trusted = [{ nodeID: "a".repeat(64), pins: [pin], peerUID: "uid" }];
  return { members: { entries: trusted, revoked: [] }, trusted, refused: 0 };
};

/** A process with this trust document in the cluster. */
function begun(entries: readonly TrustEntry[], now = "2026-11-24T00:00:00Z") {
  const issued = { sequence: 1, issuedAt: "2026-11-24T00:00:00Z", digest: `sha256:${"0".repeat(64)}` };
  const document = { ...issued, node: "alpha", mode: "Private", require: "Key", entries, revoked: [] };
  const data = { [DOCUMENT_FILES.trust]: Buffer.from(JSON.stringify(document)).toString("base64") };
  const grace = new PinGrace(
    async () => ({ metadata, data }) as SecretObject,
    () => new Date(now),
  );
  return async (pin: string) => (await grace.apply(node, wanting(pin), SIGNAL)).members.entries;
}

test("what changed while no process ran begins its time now, and goes on unchanged in the next process", async () => {
  const entries = await begun([...wanting(OLD).trusted])(NEW);
  expect(entries).toMatchObject([{ pins: [OLD, NEW], notAfter: "2026-11-25T00:00:00Z" }, { pins: [NEW] }]);
  expect(await begun(entries, "2026-11-24T12:00:00Z")(NEW)).toEqual(entries);
  expect(await begun(entries, "2026-11-25T12:00:00Z")(NEW)).toEqual(wanting(NEW).trusted);
});

test("a change that the process sees itself needs no document", async () => {
  const apply = begun([]);
  expect(await apply(OLD)).toHaveLength(1);
  expect(await apply(NEW)).toHaveLength(2);
});
