/** What is told of the documents that a node is given. */
import { createHash } from "node:crypto";
import { fromStoredText } from "@archivestream/node/contract";
import { expect, test } from "vitest";
import { archiveNode } from "../../../../test/testkit/operator/archive-node-builder.ts";
import { SETTINGS } from "../../../../test/testkit/operator/archive-node-status.ts";
import type { NodeFederation } from "../../documents/federation-content.ts";
import { trustTextIn } from "../../documents/trust/stored-document.ts";
import { DocumentIssuer } from "./documents.ts";
import { effectiveNode } from "./effective.ts";
import { federationConfigMap, trustSecret } from "./resources/stored-documents.ts";

test("a peer whose replaced pin still counts is one peer", () => {
  const pinned = (digit: string) => ({ nodeID: "a".repeat(64), pins: [`sha256:${digit.repeat(64)}`], peerUID: "uid" });
  const entries = [{ ...pinned("1"), notAfter: "2026-11-25T00:00:00Z" }, pinned("2")];
  const { trust } = new DocumentIssuer().issue({
    node: effectiveNode(archiveNode({}), SETTINGS),
    stored: { trust: undefined, federation: undefined, trustFloor: 0, federationFloor: 0 },
    createdAt: "2026-11-23T00:00:00Z",
    federation: {
      trust: { members: { entries, revoked: [] }, trusted: entries, refused: 0 },
      federation: { peers: [], policies: [] },
      policies: [],
    } satisfies NodeFederation,
    now: new Date("2026-11-24T00:00:00Z"),
  });
  expect(JSON.parse(trust.text)).toMatchObject({ entries });
  expect(trust.entries).toBe(1);
});

test("the node learns of the volumes that a scale-down has left", () => {
  const { federation } = new DocumentIssuer().issue({
    node: effectiveNode(archiveNode({}), SETTINGS),
    stored: { trust: undefined, federation: undefined, trustFloor: 0, federationFloor: 0 },
    createdAt: "2026-11-23T00:00:00Z",
    spareVolumes: ["data-alpha-2", "data-alpha-1"],
    now: new Date("2026-11-24T00:00:00Z"),
  });
  expect(JSON.parse(federation.text)).toMatchObject({ spareVolumes: ["data-alpha-1", "data-alpha-2"] });
});

test.each([
  { peers: 4_000, policies: 0 },
  { peers: 1_000, policies: 16 },
])(
  "the documents of $peers peers with two pins and $policies policies fit into a Secret and a ConfigMap",
  { tags: "system" },
  (size) => {
    const digest = (text: string) => createHash("sha256").update(text).digest("hex");
    const ids = Array.from({ length: size.peers }, (_, place) => digest(`peer ${place}`)).sort();
    const pinsOf = (id: string) => [1, 2].map((place) => `sha256:${digest(`${id} ${place}`)}`).sort();
    const entries = ids.map((nodeID) => ({ nodeID, pins: pinsOf(nodeID), peerUID: digest(nodeID).slice(0, 36) }));
    const peers = ids.map((nodeID) => ({
      nodeID,
      endpoints: [`https://${digest(nodeID).slice(0, 8)}.archive.example:8443`],
      pins: pinsOf(nodeID),
    }));
    const policies = Array.from({ length: size.policies }, (_, place) => ({
      name: `policy-${place}`,
      peers: ids,
      intervalSeconds: 3_600,
    }));
    const documents = new DocumentIssuer().issue({
      node: effectiveNode(archiveNode({}), SETTINGS),
      stored: { trust: undefined, federation: undefined, trustFloor: 0, federationFloor: 0 },
      createdAt: "2026-11-23T00:00:00Z",
      federation: {
        trust: { members: { entries, revoked: [] }, trusted: entries, refused: 0 },
        federation: { peers, policies },
        policies: [],
      } satisfies NodeFederation,
      now: new Date("2026-11-24T00:00:00Z"),
    });
    const lengths = [documents.trust, documents.federation].map(({ text }) => text.length);
    expect(Math.max(...lengths)).toBeGreaterThan(2 ** 20);
    for (const { text, stored } of [documents.trust, documents.federation]) {
      expect(stored.length).toBeLessThan(2 ** 20);
      expect(fromStoredText(stored)).toBe(text);
    }
    // Pods of earlier releases end at their start when they find a compressed document under the name that they know.
    const node = effectiveNode(archiveNode({}), SETTINGS);
    const secret = trustSecret(node, documents.trust)["data"] as Record<string, string>;
    const configMap = federationConfigMap(node, documents.federation)["data"] as Record<string, string>;
    expect(Buffer.from(trustTextIn(secret) ?? "", "base64").toString()).toBe(documents.trust.stored);
    expect("allowlist.json.br" in secret || "federation.json.br" in configMap).toBe(true);
    expect([secret["allowlist.json"] ?? "", configMap["federation.json"] ?? ""]).toEqual([
      "allowlist.json.br" in secret ? "" : Buffer.from(documents.trust.text).toString("base64"),
      "federation.json.br" in configMap ? "" : documents.federation.text,
    ]);
  },
);

test("a document is issued again above another one that a retained volume has", () => {
  const issuer = new DocumentIssuer();
  const issue = (...held: readonly { readonly sequence: number; readonly digest: string }[]) =>
    issuer.issue({
      node: effectiveNode(archiveNode({}), SETTINGS),
      stored: {
        ...{ trust: undefined, federation: undefined, trustFloor: 0, federationFloor: 0 },
        held: held.map((trust) => ({ trust, federation: { sequence: 0, digest: "" } })),
      },
      createdAt: "2026-11-23T00:00:00Z",
      now: new Date("2026-11-24T00:00:00Z"),
    }).trust;
  const { sequence, digest } = issue();
  expect(issue({ sequence: 5, digest }).sequence).toBe(sequence);
  const former = { sequence: 7, digest: "sha256:former" };
  expect([issue(former).sequence, issue(former).sequence]).toEqual([8, 8]);
});

test("an invalid peer, policy or trust mode is reported, and the rest of the documents is issued", () => {
  const [a = "", b = ""] = ["a", "b"].map((digit) => digit.repeat(64));
  const entries = [{ nodeID: a, pins: ["not a pin"] }];
  const { trust, federation, problem } = new DocumentIssuer().issue({
    node: effectiveNode(archiveNode({ spec: { trust: { mode: "Newer" as "Public" } } }), SETTINGS),
    stored: { trust: undefined, federation: undefined, trustFloor: 0, federationFloor: 0 },
    createdAt: "2026-11-23T00:00:00Z",
    federation: {
      trust: { members: { entries, revoked: [b] }, trusted: entries, refused: 0 },
      federation: { peers: [], policies: [{ name: "bad", intervalSeconds: 0 }, { name: "good" }] },
      policies: [],
    },
    now: new Date("2026-11-24T00:00:00Z"),
  });
  expect(problem).toMatchObject({ document: "trust", path: "/mode" });
  expect(JSON.parse(trust.text)).toMatchObject({ mode: "Private", entries: [], revoked: [b] });
  expect(JSON.parse(federation.text)).toMatchObject({ policies: [{ name: "good" }] });
});
