import { createPublicKey, generateKeyPairSync } from "node:crypto";
import { expect, test } from "vitest";
import { signDelegation } from "../../../contract/identity/delegation.ts";
import { sameId } from "../../../contract/identity/present-id.ts";
import { type Attestation, signAttestation } from "../../../protocol/attestation.ts";
import { type AskParts, HolderQuestions } from "./ask-holders.ts";

const newKey = () => generateKeyPairSync("ed25519").privateKey;
function newSigner() {
  const serviceKey = newKey();
  const period = { notBefore: 0, notAfter: Date.now() + 60_000 };
  return { serviceKey, delegation: signDelegation(newKey(), createPublicKey(serviceKey), period) };
}

const [holder, other] = [newSigner(), newSigner()];
const nodeId = holder.delegation.delegation.node_id;
const CAPTURE = { url: "https://example.org/", timestamp: "20240506070809" };
const CONTENT = {
  ...CAPTURE,
  status: 200,
  content_type: "",
  content_encoding: "",
  location: "",
  sha256: "0".repeat(64),
};
const signed = (change: Partial<Attestation> = {}, signer = holder) =>
  signAttestation({ ...CONTENT, held_since: 1, signed_at: Date.now(), ...change }, signer);

function asking(attestation: unknown, { isTrusted = true, mayHold = true } = {}) {
  const sent: unknown[] = [];
  const questions = new HolderQuestions({
    records: { own: () => ({ mirrors: [{ node_id: nodeId }, { node_id: nodeId }] }) },
    directory: { known: () => [nodeId, "not a holder"].map((id) => ({ nodeId: id, isTrusted, features: ["attest"] })) },
    access: { isPossibleHolder: () => mayHold },
    calls: {
      json: async (id: string) => ({ status: 200, body: { attestations: [attestation] }, count: sent.push(id) }),
    },
    ...{ nodeId: () => "f".repeat(64), presentId: sameId, lifetime: new AbortController().signal },
    logger: { debug: () => {} },
  } as unknown as AskParts);
  const collection = { name: "town", access: "Public", embargoSeconds: 0, exclude: [] as string[] } as const;
  const ask = async () =>
    (await questions.ask(collection, CAPTURE, new AbortController().signal)).map(({ answer }) => answer);
  return { ask, sent };
}

test("each holder is asked once, also for two readers", async () => {
  const attestation = signed();
  const { ask, sent } = asking(attestation);
  expect([await ask(), await ask()]).toEqual([[{ attestations: [attestation] }], [{ attestations: [attestation] }]]);
  expect(sent).toEqual([nodeId]);
});

test.each([{ isTrusted: false }, { mayHold: false }])(
  "a holder with %o does not learn the address",
  async (standing) => {
    const { ask, sent } = asking(signed(), standing);
    expect([await ask(), sent]).toEqual([[], []]);
  },
);

test.each([
  ["of another archive", signed({}, other)],
  ["in the holder's name with another key", signed({ node_id: nodeId }, other)],
  ["of another page", signed({ url: "https://example.org/other" })],
  ["of another time", signed({ timestamp: "20240506070810" })],
  ["from long ago", signed({ signed_at: 2 })],
  ["with a changed date", { ...signed(), attestation: signed({ held_since: 0 }).attestation }],
  ["that is no object", "yes"],
])("an attestation %s does not count", async (_name, attestation) => {
  expect(await asking(attestation).ask()).toEqual(["silent"]);
});

test("members outside the signatures are dropped", async () => {
  const attestation = signed();
  const padded = { ...attestation, note: "\ud800", delegation: { ...attestation.delegation, note: Infinity } };
  expect(await asking(padded).ask()).toEqual([{ attestations: [attestation] }]);
});

test("a failure is not cached", async () => {
  const { ask, sent } = asking("yes");
  expect([await ask(), await ask(), sent.length]).toEqual([["silent"], ["silent"], 2]);
});
