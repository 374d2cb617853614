/** The offline check of evidence, on the vectors. */
import { hash } from "node:crypto";
import { expect, test } from "vitest";
import { checkEvidence } from "../../node/src/protocol/evidence.ts";
import { type EvidenceVector, evidenceVectors } from "./evidence-vectors.ts";
import { keyOf } from "./vectors.ts";

const VECTORS = evidenceVectors(keyOf);

function isValid({ content, summary, attestations, node_ids }: EvidenceVector, list = Buffer.from(attestations)) {
  const hashes = { contentSha256: hash("sha256", content), summarySha256: hash("sha256", summary) };
  return !("refused" in checkEvidence({ list, ...hashes }, node_ids));
}

test.each(VECTORS)("$name: valid is $valid", (vector) => {
  expect(isValid(vector)).toBe(vector.valid);
});

test("a changed bit anywhere in the list fails, even if the reader supplies no node id", () => {
  const good = { ...(VECTORS[0] as EvidenceVector), node_ids: [] };
  const list = Buffer.from(good.attestations);
  const accepted = [...list.keys()].filter((at) => isValid(good, Buffer.from(list.with(at, (list[at] ?? 0) ^ 1))));
  expect(accepted).toEqual([]);
});
