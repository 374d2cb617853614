import { expect, test } from "vitest";
import { archiveNode } from "../../../../../test/testkit/operator/archive-node-builder.ts";
import { type PrimaryRecord, primaryRecord, recordAnnotations } from "../../../model/primary-record.ts";
import { CurrentRecords } from "./current-records.ts";

const { signal } = new AbortController();
const fencing = { choice: 1, successor: 1 };
const OF_RELEASE: PrimaryRecord = { term: 0, state: "Active", ordinal: 0, fencing };
const EARLIER: PrimaryRecord = { ...OF_RELEASE, revision: 1 };
const LATER: PrimaryRecord = { ...OF_RELEASE, revision: 2 };
const REVOKED: PrimaryRecord = { ...OF_RELEASE, state: "Released", fencing: { ...fencing, isRevoked: true } };

function objectWith(record: PrimaryRecord | undefined, uid = "first") {
  const node = archiveNode({ spec: { replicas: 2 } });
  return { ...node, metadata: { ...node.metadata, uid, annotations: record ? recordAnnotations(record) : {} } };
}

/** Shows a new leader these ArchiveNodes in turn. Its cache has no claims yet. @returns the record that it then acts on */
async function recordAfter(nodes: readonly ReturnType<typeof objectWith>[], copy?: PrimaryRecord) {
  let node = objectWith(undefined);
  const records = new CurrentRecords({
    readNode: async () => node,
    readClaims: async () => [objectWith(undefined), objectWith(copy)],
    cachedClaims: () => [],
  });
  for (node of nodes) await records.learn(node.metadata, node, signal);
  return primaryRecord(records.mended(node).metadata.annotations);
}

test.each<[string, PrimaryRecord | undefined, PrimaryRecord, PrimaryRecord]>([
  ["a lost annotation", undefined, LATER, LATER],
  ["an earlier annotation", EARLIER, LATER, LATER],
  ["a record that is not copied yet", LATER, EARLIER, LATER],
  ["the record of a released operator", OF_RELEASE, LATER, OF_RELEASE],
  ["its revocation", REVOKED, LATER, REVOKED],
  ["its record from before a revocation", OF_RELEASE, { ...REVOKED, revision: 3 }, { ...REVOKED, revision: 3 }],
])("a new leader compares the claims with %s", async (_case, own, copy, expected) => {
  expect(await recordAfter([objectWith(own)], copy)).toEqual(expected);
});

test("a leader remembers a record that the claims lack, but not for another archive of that name", async () => {
  expect(await recordAfter([objectWith(LATER), objectWith(OF_RELEASE)])).toEqual(LATER);
  expect(await recordAfter([objectWith(LATER), objectWith(undefined, "second")])).toEqual(primaryRecord(undefined));
});
