/**
 * The last step: the first archive erases a page from a mirrored file, during a partition and a crash. It comes last, because
 * an erasure makes a backup, which the models of the other steps do not describe.
 */
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { sha256Of } from "../../testkit/clients/uploads.ts";
import { gzipEach, pageRecord } from "../../testkit/samples/warc-builder.ts";
import { filesWithWord } from "../../testkit/volumes/word-scan.ts";
import { waitUntil } from "../../testkit/wait-until.ts";
import type { Consortium } from "./consortium.ts";
import type { Member } from "./member.ts";
import { OWNER } from "./mirror-steps.ts";

const collection = "erased";
const WORD = "zqxjkvw";
const [ERASED, KEPT] = ["https://erased.example.com/ann", "https://erased.example.com/bob"];
const ORIGINAL = gzipEach([pageRecord(ERASED, `<p>${WORD}</p>`), pageRecord(KEPT)]);
const COPY = { sha256: sha256Of(gzipEach([pageRecord(KEPT)])) };
/** The crash comes before the copy, or during the waits. */
const MAX_CRASH_MS = 4_000;

const holdersOf = ({ members, model }: Consortium) => members.filter((_member, at) => model.arePeers(OWNER, at));
const shows = async (member: Member, url: string) =>
  (await member.call("public", `/${collection}/2030id_/${url}`)).status === 200;

export async function beginErasure(consortium: Consortium, random: () => number): Promise<void> {
  const owner = consortium.member(OWNER);
  await sendNodeCommand(owner.dataDir, "collection-add", { name: collection, access: "Public" });
  const upload = { method: "POST", body: ORIGINAL, headers: { "content-type": "application/warc" } };
  await owner.call("staff", `/api/v1/collections/${collection}/warcs`, upload);
  for (const holder of holdersOf(consortium)) {
    await sendNodeCommand(holder.dataDir, "mirror-add", { name: collection, peer: owner.nodeId, collection });
    const hasFile = async () => (await holder.onDisk({ sha256: sha256Of(ORIGINAL) })) === "intact";
    await waitUntil("a mirror to copy the file", hasFile, { deadlineMs: 120_000, everyMs: 500 });
  }
  await consortium.run({ kind: "partition", side: [Math.floor(random() * consortium.members.length)] });
  await sendNodeCommand(owner.dataDir, "erase-page", { collection, address: ERASED, reason: "court order" });
  await setTimeout(random() * MAX_CRASH_MS);
  await owner.kill();
  await consortium.reconnect();
}

/** The holders consent. Then every archive has the copy, and no stored file has the page. @returns the differences */
export async function unsettledErasure(consortium: Consortium): Promise<readonly string[]> {
  const owner = consortium.member(OWNER);
  const [erasure] = await sendNodeCommand(owner.dataDir, "erasure-list", { collection });
  if (erasure?.state !== "complete") return [`the erasure is ${JSON.stringify(erasure)}`];
  for (const { dataDir } of holdersOf(consortium)) {
    const { status } = await sendNodeCommand(dataDir, "mirror-show", { name: collection });
    for (const { id } of status.pending) await sendNodeCommand(dataDir, "mirror-consent", { name: collection, id });
  }
  const found: string[] = [];
  for (const member of [owner, ...holdersOf(consortium)]) {
    const isRight =
      (await member.onDisk(COPY)) === "intact" && (await shows(member, KEPT)) && !(await shows(member, ERASED));
    if (!isRight) found.push(`archive ${consortium.members.indexOf(member)} does not show exactly the copy`);
  }
  const stored = consortium.members.map(({ dataDir }) => join(dataDir, "blobs"));
  return [...found, ...filesWithWord(stored, WORD).map((path) => `${path} has the erased page`)];
}
