/**
 * Nodes that admit each other by certificates of a CA, which can be replaced at run time.
 *
 * @module-tag system
 */

import { X509Certificate } from "node:crypto";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import type { TrustDocument } from "../../../node/src/contract/documents/documents.ts";
import { documentDigest } from "../../../node/src/contract/documents/sequenced-documents.ts";
import { firstTrustDocument } from "../../../node/src/federation/identity/first-documents.ts";
import { showCertificate } from "../../../node/src/federation/peers/certificate-proof.ts";
import type { PeerRow } from "../../../node/src/federation/settings/peer-rows.ts";
import { writeDurably } from "../../../node/src/platform/files/durable-file.ts";
import { spkiDigest } from "../../../node/src/platform/outgoing/spki.ts";
import type { FirstResponse, FirstRound } from "../../../node/src/protocol/handshake.ts";
import { HANDSHAKE_PATH } from "../../../node/src/protocol/handshake.ts";
import { addPeer, peersOf } from "../../testkit/clients/running-node.ts";
import { type ScriptedPeer, scriptedPeer } from "../../testkit/federation/scripted-peer.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { type IssuedPair, type TestAuthority, testAuthority } from "../../testkit/servers/certificate-authority.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const MEET = { deadlineMs: 150_000 };
const open: AsyncDisposable[] = [];
afterEach(async () => {
  for (const one of open.splice(0).reverse()) await one[Symbol.asyncDispose]();
});

async function node(): Promise<ArchiveNodeProcess> {
  const started = await startArchiveNode({ args: ["--trust", "Private"] });
  open.push(started);
  return started;
}

/** Reissues the node's trust document. */
async function trust(of: ArchiveNodeProcess, change: Partial<TrustDocument>): Promise<void> {
  const file = join(of.dataDir, "trust.json");
  const held = JSON.parse(await readFile(file, "utf8")) as TrustDocument;
  const changed = { ...held, ...change, sequence: held.sequence + 1 };
  await writeDurably(file, JSON.stringify({ ...changed, digest: documentDigest(changed) }));
}

/** Replaces the certificate that the node serves. */
async function give({ dataDir }: ArchiveNodeProcess, authority: TestAuthority): Promise<void> {
  const pair = await issue(authority);
  await writeDurably(join(dataDir, "keys", "tls.key"), pair.key);
  await writeDurably(join(dataDir, "keys", "tls.crt"), pair.cert);
}

const issue = (authority: TestAuthority, ...uris: readonly string[]) =>
  authority.issue({ commonName: "archive.example.org", usage: "serverAuth", uris });

const sees = (one: ArchiveNodeProcess, other: ArchiveNodeProcess, isSo: (row: PeerRow) => boolean) =>
  waitUntil(
    "the peer as it should be seen",
    async () => (await peersOf(one)).some((row) => row.node_id === other.nodeId && isSo(row)),
    MEET,
  );
const isAlive = ({ state }: PeerRow) => state === "alive";

test("a required certificate blocks both directions until it is installed, which needs no restart", async () => {
  const company = await testAuthority("company");
  const other = await testAuthority("other");
  const strict = await node();
  const plain = await node();
  await Promise.all([addPeer(strict, plain), addPeer(plain, strict)]);
  await trust(strict, { require: "KeyAndCA", authorities: [company.ca] });
  await sees(
    strict,
    plain,
    ({ failure }) => failure?.message.includes("its certificate is not from an authority") === true,
  );
  await sees(plain, strict, ({ failure }) => failure?.reason === "NotAdmitted");
  await give(plain, company);
  await Promise.all([sees(strict, plain, isAlive), sees(plain, strict, isAlive)]);
  // The CA is replaced: the old certificate stops being valid, and the new one is valid immediately.
  await trust(strict, { authorities: [other.ca] });
  await sees(plain, strict, (row) => !isAlive(row));
  await give(plain, other);
  await Promise.all([sees(strict, plain, isAlive), sees(plain, strict, isAlive)]);
});

/** A node that admits every holder of a certificate of this CA from the start. */
async function doorOf({ ca }: TestAuthority): Promise<ArchiveNodeProcess> {
  const folder = await tempDir("door");
  open.push({ [Symbol.asyncDispose]: () => folder.remove() });
  const first = { ...firstTrustDocument("door", new Date(), "Private"), require: "CA", authorities: [ca] };
  await writeDurably(join(folder.path, "trust.json"), JSON.stringify({ ...first, digest: documentDigest(first) }));
  const started = await startArchiveNode({ dataDir: folder.path });
  open.push(started);
  return started;
}

/** Calls with this certificate. @returns the status and the response */
async function call(to: ArchiveNodeProcess, peer: ScriptedPeer, pair: IssuedPair, spkis?: string[]) {
  const certificate = showCertificate(peer.nodeId, pair, 4_000);
  const record = spkis === undefined ? peer.record() : peer.record({ tls_spki: spkis });
  const first: FirstRound = peer.firstRound(to.nodeId, { record, ...(certificate && { certificate }) });
  const connection = await peer.connect(to.url);
  const answer = await connection.post(HANDSHAKE_PATH, first);
  expect(answer.status).toBe(200);
  const second = peer.secondRound(first, answer.body as unknown as FirstResponse, connection);
  const { status, body } = await connection.post(HANDSHAKE_PATH, second);
  return [status, String(body["detail"] ?? body["status"])] as const;
}

test("a certificate admits the node that it names and that holds its key, but not a node that copied it", async () => {
  const company = await testAuthority("company");
  const otherAuthority = await testAuthority("stranger");
  const door = await doorOf(company);
  const peer = await scriptedPeer();
  open.push(peer);
  const own = await issue(company);
  const foreign = await issue(otherAuthority);
  const spki = (pair: IssuedPair) => [spkiDigest(new X509Certificate(pair.cert))];
  const refused = [403, expect.stringContaining("no certificate from an authority")];
  // Its key is not in the record.
  expect(await call(door, peer, own)).toEqual(refused);
  // The certificate belongs to another node: the proof is signed with a different key.
  expect(await call(door, peer, { ...own, key: foreign.key }, spki(own))).toEqual(refused);
  expect(await call(door, peer, foreign, spki(foreign))).toEqual(refused);
  expect(await call(door, peer, own, spki(own))).toEqual([200, "accepted"]);
  expect(await call(door, peer, await issue(company, `asfp://${peer.nodeId}`))).toEqual([200, "accepted"]);
  expect(await call(door, peer, await issue(company, `asfp://${door.nodeId}`))).toEqual(refused);
});
