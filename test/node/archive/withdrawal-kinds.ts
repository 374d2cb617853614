/** Each way in which a file can leave a collection, and what readers get afterwards. */
import { existsSync } from "node:fs";
import { expect, vi } from "vitest";
import { RETURNED_WITHDRAWALS_PATH } from "../../../node/src/contract/admin/primary-assignment.ts";
import { blobPath, dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { sendAsMember } from "../../testkit/clients/as-member.ts";
import { logIn } from "../../testkit/clients/logged-in.ts";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { NodeArchive, type SampleFile, sampleFile } from "../../testkit/clients/uploads.ts";
import type { SyncNode } from "../../testkit/federation/sync-nodes.ts";
import { grown } from "../../testkit/samples/source-folder.ts";

const PATIENTLY = { timeout: 60_000, interval: 250 };

/** The partner also has every file in its collection `all`, which the archive does not copy. */
export interface Scene {
  readonly archive: SyncNode;
  readonly partner: SyncNode;
  /** Makes the archive's source read this version of a file. */
  readonly putInSource: (file: SampleFile) => Promise<void>;
}

interface Subject extends Scene {
  readonly file: SampleFile;
  readonly hash: string;
  /** For a collection that has only this file. */
  readonly name: string;
}

export interface WithdrawalKind {
  readonly name: string;
  /** The first release that can do it. */
  readonly since: string;
  readonly write: (subject: Subject) => Promise<unknown>;
  /** See `outcomeOf`. */
  readonly outcome: string;
}

export const fileOf = (name: string): SampleFile => sampleFile({ name, pages: 1 });
const isStored = ({ dataDir }: SyncNode, hash: string): boolean => existsSync(blobPath(dataFiles(dataDir).blobs, hash));

/** The collections that list the file, whether its page is replayed from here or from the partner, and whether its bytes are kept. */
export async function outcomeOf(archive: SyncNode, name: string): Promise<string> {
  await using api = new NodeArchive(archive.node);
  const { sha256, urls } = fileOf(name);
  const words: string[] = [];
  for (const collection of ["default", name, `${name}-own`])
    if ((await api.state(sha256, collection)) !== undefined) words.push(`in ${collection}`);
  const { status } = await api.get(`/memento/20260102030405id_/${urls[0]}`);
  expect(status).toBeLessThan(500);
  return [...words, status < 400 ? "shown" : "hidden", isStored(archive, sha256) ? "kept" : "erased"].join(", ");
}

export async function upload(at: SyncNode, { bytes }: SampleFile, collection = "default"): Promise<void> {
  await using api = new NodeArchive(at.node);
  expect((await api.upload(bytes, collection, "?again=true")).status).toBe(201);
}

async function untilListed(at: SyncNode, collection: string, hash: string, isListed = true): Promise<void> {
  await using api = new NodeArchive(at.node);
  await vi.waitFor(async () => expect((await api.state(hash, collection)) !== undefined).toBe(isListed), PATIENTLY);
}

/** 9619e632 has no command for it. */
async function deleteCollection({ node, dataDir, program }: SyncNode, name: string): Promise<void> {
  if (program?.includes("9619e632") !== true)
    return void (await sendNodeCommand(dataDir, "collection-remove", { name, erase: true }));
  expect(
    await (await logIn(node)).send("/collection", "/collection/delete", { name, confirm: name, trash: "false" }),
  ).toBe(303);
}

type Write = WithdrawalKind["write"];
const collection = "default";

const added: Write = ({ archive, file }) => upload(archive, file);
const takenDown: Write = ({ archive, hash }) => archive.ask("withdraw", { collection, hash, erase: true });
const trashed: Write = ({ archive, hash }) => archive.ask("withdraw", { collection, hash, trash: true });
const erased: Write = ({ archive, hash }) => vi.waitFor(() => expect(isStored(archive, hash)).toBe(false), PATIENTLY);
const unlisted: Write = ({ archive, name, hash }) => untilListed(archive, name, hash, false);
const ownerTakesDown: Write = ({ partner, name, hash }) =>
  partner.ask("withdraw", { collection: name, hash, erase: true });
const pageOf = ({ urls }: SampleFile) => ({ address: urls[0] ?? "", reason: "asked for", tellReaders: true });

const inOwnCollection: Write = async ({ archive, name, file }) => {
  await archive.ask("collection-add", { name, access: "Public" });
  await upload(archive, file, name);
};

const mirrored =
  (consent = {}): Write =>
  async ({ archive, partner, name, file, hash }) => {
    await partner.ask("collection-add", { name, access: "Public" });
    await upload(partner, file, name);
    await archive.ask("mirror-add", { name, peer: partner.node.nodeId, collection: name, consent });
    await untilListed(archive, name, hash);
  };

const ownerDeletes: Write = ({ partner, name }) => deleteCollection(partner, name);

/** Other holders only learn that the collection is closed. */
const madeCustodian: Write = async ({ archive, partner, name }) => {
  const version = async () => (await archive.ask("mirror-show", { name })).status.version;
  const before = await version();
  await partner.ask("collection-set", { name, fields: { custodians: [archive.node.nodeId] } });
  await vi.waitFor(async () => expect(await version()).not.toBe(before), PATIENTLY);
};

const deletionAccepted: Write = ({ archive, name }) =>
  vi.waitFor(async () => {
    const { pending } = (await archive.ask("mirror-show", { name })).status;
    await archive.ask("mirror-consent", { name, id: pending.find(({ kind }) => kind === "deletions")?.id ?? "" });
  }, PATIENTLY);

const freed: Write = async ({ archive, partner, file, hash }) => {
  await upload(partner, file);
  await vi.waitFor(() => archive.ask("free", { collection, hash }), PATIENTLY);
};

/** As a former primary does. */
const barred: Write = async ({ archive, hash }) => {
  const path = `${RETURNED_WITHDRAWALS_PATH}/${collection}/${hash}?cause=takedown&by=archive`;
  expect((await sendAsMember(archive.node, "PUT", path)).status).toBe(204);
};

const takenOver: Write = async ({ archive, partner, name, hash }) => {
  await partner.ask("collection-add", { name, access: "Public" });
  await archive.ask("mirror-add", { name, peer: partner.node.nodeId, collection: name, takeOver: true });
  await untilListed(archive, `${name}-own`, hash);
};

const outgrown: Write = async ({ archive, file, name, putInSource }) => {
  for (const version of [file, grown(file, `${name}more`)]) {
    await putInSource(version);
    await untilListed(archive, collection, version.sha256);
  }
};

const since = (commit: string, rows: readonly (readonly [string, string, ...Write[]])[]) =>
  rows.map(
    ([name, outcome, ...steps]): WithdrawalKind => ({
      name,
      outcome,
      since: commit,
      write: async (subject) => {
        for (const step of steps) await step(subject);
      },
    }),
  );

export const WITHDRAWAL_KINDS: readonly WithdrawalKind[] = [
  ...since("6c026ec4", [
    ["untouched", "in default, shown, kept", added],
    ["remote", "shown, erased"],
    ["takedown", "hidden, erased", added, takenDown],
    ["again", "in default, shown, kept", added, takenDown, added],
    ["freed", "shown, erased", added, freed],
  ]),
  ...since("d9011c4e", [
    ["freed-takedown", "hidden, erased", added, freed, takenDown],
    ["barred", "hidden, erased", barred],
    [
      "page",
      "in default, hidden, kept",
      added,
      ({ archive, file }) => archive.ask("withdraw-page", { collection, ...pageOf(file) }),
    ],
  ]),
  ...since("9619e632", [
    ["deleted", "hidden, erased", inOwnCollection, ({ archive, name }) => deleteCollection(archive, name), erased],
    ["quarantine", "hidden, kept", mirrored(), ownerTakesDown, unlisted],
    ["consented", "hidden, erased", mirrored({ deletions: true }), ownerTakesDown, erased],
    [
      "reopened",
      "in reopened, shown, kept",
      mirrored({ opening: true }),
      ownerTakesDown,
      unlisted,
      ({ partner, file, name }) => upload(partner, file, name),
      ({ archive, name, hash }) => untilListed(archive, name, hash),
    ],
    ["owner-deleted", "shown, kept", mirrored(), ownerDeletes, unlisted],

    [
      "unmirrored",
      "hidden, erased",
      mirrored(),
      ({ archive, name }) => archive.ask("mirror-remove", { name, files: "delete" }),
      erased,
    ],
    ["taken-over", "in taken-over-own, shown, kept", inOwnCollection, takenOver, unlisted],
  ]),
  ...since("39c6209b", [
    ["trashed", "hidden, kept", added, trashed],
    [
      "returned",
      "in default, shown, kept",
      added,
      trashed,
      ({ archive, hash }) => archive.ask("trash-restore-file", { collection, hash }),
    ],
    [
      "emptied",
      "hidden, erased",
      added,
      trashed,
      ({ archive, hash }) => archive.ask("trash-erase-file", { collection, hash }),
    ],
    [
      "all-trashed",
      "hidden, kept",
      inOwnCollection,
      ({ archive, name }) => archive.ask("collection-remove", { name, trash: true }),
    ],
    [
      "owner-trashed",
      "hidden, kept",
      mirrored(),
      ({ partner, name, hash }) => partner.ask("withdraw", { collection: name, hash, trash: true }),
      unlisted,
    ],
    [
      "owner-page",
      "in owner-page, hidden, kept",
      mirrored(),
      ({ partner, name, file }) => partner.ask("withdraw-page", { collection: name, ...pageOf(file) }),
    ],
    ["owner-erased", "hidden, erased", mirrored(), madeCustodian, ownerDeletes, deletionAccepted, erased],
    ["grown", "shown, erased", outgrown, erased],
    [
      "grown-takedown",
      "hidden, erased",
      outgrown,
      erased,
      (subject) => takenDown({ ...subject, hash: grown(subject.file, `${subject.name}more`).sha256 }),
    ],
  ]),
  ...since("8c160acfa", [
    [
      "page-erased",
      "hidden, erased",
      added,
      ({ archive, file }) => archive.ask("erase-page", { collection, ...pageOf(file), skipHolders: true }),
      erased,
    ],
  ]),
];
