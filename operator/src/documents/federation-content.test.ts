/** What the federation document says about the roles of peers and about searches. */
import { readFileSync } from "node:fs";
import type { ArchiveNode, FederationPeer } from "@archivestream/crds";
import { FederationDocumentSchema } from "@archivestream/node/contract";
import type { TSchema } from "typebox";
import Value from "typebox/value";
import { expect, test } from "vitest";
import { archiveNode } from "../../../test/testkit/operator/archive-node-builder.ts";
import { SAMPLE_DOCUMENTS } from "../../../test/testkit/operator/contract-samples.ts";
import { LAST_RELEASE } from "../../../tools/cluster/releases.mjs";
import { resolvePeer } from "../model/resolved-peers.ts";
import { type FederationContent, nodeFederation } from "./federation-content.ts";

const RELEASED = JSON.parse(
  readFileSync(new URL(`../../../node/released/contract-${LAST_RELEASE}.json`, import.meta.url), "utf8"),
) as { readonly federation: TSchema };

function contentOf(spec: ArchiveNode["spec"], peer: FederationPeer["spec"] = {}): FederationContent {
  const node = archiveNode({ spec });
  const metadata = { namespace: node.metadata.namespace, name: "index", uid: "index" };
  const object = { metadata, spec: { nodeID: "2".repeat(64), ...peer } } as FederationPeer;
  return nodeFederation(node, { peers: [resolvePeer(object, () => undefined)], policies: [] }).federation;
}

test("the role index reaches the node with the other roles, and only if the peer lists it", () => {
  const listed = contentOf({}, { roles: ["search", "store", "index", "crawl"] });
  expect(listed.peers.map(({ roles }) => roles)).toEqual([["crawl", "index", "search", "store"]]);
  expect(contentOf({}).peers.map(({ roles }) => roles)).toEqual([undefined]);
});

test.each([
  [64, { maxPeers: 64 }],
  [65, { maxPeers: 64, raisedMaxPeers: 65 }],
  [256, { maxPeers: 64, raisedMaxPeers: 256 }],
])("a limit of %i peers per search is written so that a released node accepts it", (maxPeers, expected) => {
  const { search } = contentOf({ search: { maxPeers } });
  expect(search).toEqual(expected);
  for (const schema of [FederationDocumentSchema, RELEASED.federation])
    expect(Value.Errors(schema, { ...SAMPLE_DOCUMENTS.federation, search })).toEqual([]);
});
