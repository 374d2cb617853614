/** Peers and policies of all owners, and what users may change of them. */
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { Edits } from "../../archive/edits/edits.ts";
import { PeerMarks } from "../../archive/settings/peer-marks.ts";
import { Settings } from "../../archive/settings/settings.ts";
import {
  type FederationDocument,
  FederationDocumentSchema,
  type TrustDocument,
  TrustDocumentSchema,
} from "../../contract/documents/documents.ts";
import { firstFederationDocument, firstTrustDocument } from "../identity/first-documents.ts";
import { DocumentHolder } from "../identity/sequenced-document.ts";
import { admission } from "../peers/trust.ts";
import { createEditors } from "./editors.ts";
import { FederationSettings } from "./federation-settings.ts";
import { policyWith } from "./policy-editor.ts";

const NOW = new Date();
const [SELF = "", A = "", B = "", C = "", D = ""] = ["0", "a", "b", "c", "d"].map((digit) => digit.repeat(64));
const URL = "https://peer.example/api/v1/federation";
const PIN = `sha256:${"1".repeat(64)}`;
const policy = (name: string) => ({ name, intervalSeconds: 60 });

async function archiveWith(
  trustContent: Partial<TrustDocument>,
  content: Partial<FederationDocument>,
  isManaged = true,
) {
  const dir = await tempDir("federation-settings");
  onTestFinished(() => dir.remove());
  const edits = new Edits({
    store: async () => {},
    get: async () => undefined,
    list: async () => [],
    isReplica: false,
    now: () => NOW,
  });
  const services = {
    settings: new Settings({ edits, failed: () => expect.unreachable() }),
    peerMarks: new PeerMarks(edits),
  };
  const trust = new DocumentHolder<TrustDocument>(TrustDocumentSchema, join(dir.path, "trust.json"));
  const federation = new DocumentHolder<FederationDocument>(
    FederationDocumentSchema,
    join(dir.path, "federation.json"),
  );
  await Promise.all([trust.offer(firstTrustDocument("n", NOW)), federation.offer(firstFederationDocument("n", NOW))]);
  const editTrust = (change: Partial<TrustDocument>) => trust.edit((held) => ({ ...held, ...change }), NOW);
  await Promise.all([editTrust(trustContent), federation.edit((held) => ({ ...held, ...content }), NOW)]);
  const logger = { warn: () => expect.unreachable() };
  const settings = new FederationSettings({
    services,
    documents: { trust, federation },
    isManaged,
    ownIds: () => [SELF],
    logger,
  });
  await settings.start();
  const editors = createEditors({
    services,
    federation: settings,
    nodeId: () => SELF,
    names: { of: (nodeId) => nodeId, announced: () => undefined, own: () => "own", inText: (text) => text },
    seen: () => [],
    forget: async () => {},
  });
  const admitted = (...ids: readonly string[]) => ids.map((id) => admission(settings.current().trust, id, 0).kind);
  return { ...editors, federation: settings, edits, model: services.settings, editTrust, admitted };
}

const TRUST = {
  entries: [
    { nodeID: A, pins: [PIN], peerUID: "uid" },
    { nodeID: B, pins: [] },
  ],
  conditional: [{ nodeID: A, pins: [], minVersion: "1.1" }],
  revoked: [C],
};
const FEDERATION = {
  peers: [
    { nodeID: A, endpoints: [URL], region: "north", weight: 7 },
    { nodeID: D, endpoints: [] },
  ],
  policies: [policy("first"), policy("both"), policy("last")],
  announcements: [policy("tell"), policy("both")],
  dryRuns: [policy("try")],
};

test("the documents have the same effect after they have passed through the model", async () => {
  const { settings, model } = await archiveWith(TRUST, FEDERATION);
  expect(model.problems()).toEqual([]);
  const { trust, federation } = settings.current();
  expect(federation).toMatchObject(FEDERATION);
  expect(trust).toMatchObject({ entries: [TRUST.entries[0], ...TRUST.conditional, TRUST.entries[1]], revoked: [C] });
});

test("administrators block and name the operator's peers, but cannot change them or lift its blocks", async () => {
  const { peers, policies, settings, admitted, editTrust } = await archiveWith(TRUST, FEDERATION);
  await peers.block(A, "");
  await peers.change(A, { name: "Town" }, "");
  await editTrust({ mode: "Public" });
  expect(admitted(A, B)).toEqual(["refused", "trusted"]);
  expect(settings.current().federation?.peers[0]).toMatchObject({ nodeID: A, suspend: true });
  expect(peers.list()[0]).toMatchObject({ name: "Town", admission: "blocked" });
  for (const change of [
    () => peers.remove(A, ""),
    () => peers.change(A, { region: "south" }, ""),
    () => peers.approve(C, ""),
    () => peers.unblock(C, ""),
    () => peers.add(C, URL, ""),
    () => policies.change("first", { interval: "1h" }, ""),
    () => policies.remove("first", ""),
  ]) {
    await expect(change()).rejects.toMatchObject({ code: "DOCUMENTS_MANAGED" });
  }
  await peers.approve(A, "");
  expect(admitted(A, C)).toEqual(["trusted", "refused"]);
});

test("entries of users apply after those of the operator, until it forbids them", async () => {
  const { peers, policies, settings, model, admitted, editTrust } = await archiveWith(
    {},
    { policies: [policy("declared")] },
  );
  model.declare("file", { policies: [policy("in-file")] });
  await peers.add(A, URL, "");
  await peers.change(SELF, { region: "north" }, "");
  await policies.add(policyWith({ name: "usual" }, {}), "");
  await policies.add(policyWith({ name: "urgent" }, { priority: "9", targetCopies: "7" }), "");
  await policies.add(policyWith({ name: "paused" }, { suspend: "true" }), "");
  const pulling = () => settings.current().federation?.policies.map(({ name }) => name);
  expect(pulling()).toEqual(["declared", "urgent", "in-file", "usual"]);
  expect(settings.current().federation).toMatchObject({ region: "north", peers: [{ nodeID: A }] });
  expect(settings.current().federation?.policies[1]?.replication).toEqual({
    minCopies: 2,
    targetCopies: 7,
    maxCopies: 7,
  });
  await editTrust({ userEntries: "Forbidden" });
  expect([admitted(A), pulling()]).toEqual([["pending"], ["declared", "in-file"]]);
  await expect(peers.add(B, URL, "")).rejects.toMatchObject({ code: "DOCUMENTS_MANAGED" });
  await expect(policies.add(policyWith({ name: "more" }, {}), "")).rejects.toMatchObject({ code: "DOCUMENTS_MANAGED" });
  await peers.block(B, "");
  expect(admitted(B)).toEqual(["refused"]);
});

test("a block in the file applies although a document has an entry for the peer", async () => {
  const { peers, model, admitted } = await archiveWith(TRUST, FEDERATION);
  model.declare("file", { peers: [{ nodeID: A, blocked: true }, { nodeID: B, trust: [] }, { nodeID: C }] });
  expect(admitted(A, B, C)).toEqual(["refused", "trusted", "refused"]);
  for (const lift of [() => peers.approve(A, ""), () => peers.unblock(A, "")])
    await expect(lift()).rejects.toMatchObject({ code: "OTHER_OWNER", details: { owner: "file" } });
  model.declare("file", { peers: [] });
  expect(admitted(A)).toEqual(["trusted"]);
});

test("an invalid entry of the file still blocks its peer and stops its policy", async () => {
  const { settings, model, admitted } = await archiveWith({}, {});
  model.declare("file", { peers: [{ nodeID: A, endpoints: [URL] }], policies: [policy("p")] });
  expect(admitted(A)).toEqual(["trusted"]);
  model.declare("file", {
    peers: [
      { nodeID: A, weight: -1, blocked: true },
      { nodeID: B, blocked: "yes" },
    ],
    policies: [{ ...policy("p"), maxTransfers: 0, suspend: true }],
  });
  expect([admitted(A, B), settings.current().federation?.policies]).toEqual([["refused", "refused"], []]);
});

test("the documents of a data folder are moved to the journal; what is written to them later stays there", async () => {
  const { settings, model, admitted, editTrust } = await archiveWith(TRUST, FEDERATION, false);
  expect(new Set([...settings.peers, ...settings.policies].map(({ owner }) => owner))).toEqual(new Set(["user"]));
  expect(settings.current().federation).toMatchObject(FEDERATION);
  expect(admitted(A, B, C, D)).toEqual(["trusted", "trusted", "refused", "pending"]);
  await editTrust({ entries: [{ nodeID: D, pins: [] }] });
  await settings.start();
  expect([model.get("peers", D)?.owner, admitted(D)]).toEqual(["operator", ["trusted"]]);
});

test("a new address is tried first, and a blocked peer keeps its addresses and its trust for later", async () => {
  const { peers, settings, admitted } = await archiveWith({}, {});
  await peers.add(A, URL, "", { weight: "7" });
  await peers.add(A, "https://second.example", "");
  await peers.block(A, "");
  await peers.block(B, "");
  await expect(peers.add(A, URL, "")).rejects.toMatchObject({ code: "PEER_BLOCKED" });
  await Promise.all([peers.unblock(A, ""), peers.unblock(B, "")]);
  expect(settings.current().federation?.peers).toEqual([
    { nodeID: A, endpoints: ["https://second.example", URL], weight: 7 },
  ]);
  expect(admitted(A, B)).toEqual(["trusted", "pending"]);
});

test.each([
  ["former", A, B],
  ["present", B, A],
])(
  "a declared block of a peer's %s id shows on its other entry, and users cannot lift it",
  async (_id, blocked, listed) => {
    const trust = { entries: [{ nodeID: listed, pins: [] }], revoked: [blocked] };
    const { peers, settings, admitted, editTrust } = await archiveWith(trust, {});
    settings.followMoves({ current: (id) => (id === A ? B : id), onChange: () => {} });
    await editTrust({ mode: "Public" });
    expect(peers.list().map(({ admission }) => admission)).toEqual(["blocked"]);
    await expect(peers.unblock(listed, "")).rejects.toMatchObject({ code: "DOCUMENTS_MANAGED" });
    await editTrust({ revoked: [] });
    expect(admitted(listed)).toEqual(["trusted"]);
  },
);

test("only a policy of the operator restores", async () => {
  const restoring = (name: string) => ({ ...policy(name), restores: true });
  const { model, federation } = await archiveWith({}, { policies: [restoring("operator")] });
  model.declare("file", { policies: [restoring("file")] });
  await model.save("policies", restoring("user"), "");
  expect(federation.current().federation?.policies).toEqual([restoring("operator"), policy("file"), policy("user")]);
});

test("an empty list of windows is refused, and a declared policy with one stops", async () => {
  const never = (name: string) => ({ ...policy(name), windows: [] });
  const { model, federation, policies } = await archiveWith({}, { policies: [never("operator")] });
  await expect(policies.add(never("user"), "")).rejects.toThrow("no transfer may ever begin");
  model.declare("file", { policies: [policy("file")] });
  expect(federation.current().federation?.policies).toEqual([policy("file")]);
  model.declare("file", { policies: [never("file")] });
  expect(federation.current().federation?.policies).toEqual([]);
  expect(model.problems().map(({ path }) => path)).toEqual(["/windows", "/windows"]);
});

test("a stored policy with an empty list of windows is suspended until it is resumed", async () => {
  const { edits, federation, policies } = await archiveWith({}, {});
  const value = { intervalSeconds: 60, windows: [] };
  await edits.write({ kind: "policy", key: "old", value, collection: "", author: "" });
  expect(policies.get("old").value).toEqual({ ...policy("old"), suspend: true });
  expect(federation.current().federation?.policies).toEqual([]);
  await policies.change("old", { suspend: "false" }, "");
  expect(federation.current().federation?.policies).toEqual([policy("old")]);
});
