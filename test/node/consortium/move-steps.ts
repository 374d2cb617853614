/** Seeded steps in which an archive moves files between its mirrored collections, and how they are run. */
import { setTimeout as delay } from "node:timers/promises";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { type SampleFile, sha256Of } from "../../testkit/clients/uploads.ts";
import { gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { waitUntil } from "../../testkit/wait-until.ts";
import type { Member } from "./member.ts";
import { insertedAtRandom } from "./mirror-steps.ts";
import type { Audience } from "./model.ts";
import {
  BOXES,
  type Box,
  fileAt,
  MOVE_HOLDERS,
  MOVER,
  type MoveModel,
  type Removal,
  type Spot,
  spotOf,
} from "./move-model.ts";

const SITE = "moved.example.com";
/** Usually enough for a takedown to reach the holders that are connected. */
const NOTICE_MS = 1_500;
const TRIAL_FILE = 0;

export type MoveStep =
  | { readonly kind: "move-create" }
  | { readonly kind: "move-in"; readonly box: Box; readonly file: number }
  | { readonly kind: "move-out"; readonly box: Box; readonly file: number; readonly how: Removal };

export const isMoveStep = (step: { readonly kind: string }): step is MoveStep => step.kind.startsWith("move-");

/** They are uploaded one round earlier, so that the holders have them. `spare` is for the steps with wrong clocks. */
export function filesOfRound(round: number) {
  const first = TRIAL_FILE + 1 + 4 * round;
  return { misplaced: first, secret: first + 1, banned: first + 2, spare: first + 3 };
}

const samples: SampleFile[] = [];

export function movedFile(file: number): SampleFile {
  if (samples[file] !== undefined) return samples[file];
  const uri = `https://${SITE}/${file}.html`;
  const bytes = gzipEach([warcRecord({ uri, block: httpResponse({ body: `<html><p>moved ${file}</p></html>` }) })]);
  samples[file] = { bytes, sha256: sha256Of(bytes), urls: [uri], word: "moved" };
  return samples[file];
}

const moveIn = (box: Box, file: number): MoveStep => ({ kind: "move-in", box, file });
const move = (file: number, how: Removal, from: Box, to: Box): readonly MoveStep[] => [
  { kind: "move-out", box: from, file, how },
  moveIn(to, file),
];

function uploadsFor(round: number): readonly MoveStep[] {
  const { secret, ...others } = filesOfRound(round);
  return [moveIn("inner", secret), ...Object.values(others).map((file) => moveIn("left", file))];
}

/** Each round moves a public file, at times back again, a private one, and one that was taken down. Pure. */
export function withMoveSteps<S>(
  rounds: readonly (readonly S[])[],
  random: () => number,
): readonly (readonly (S | MoveStep)[])[] {
  const [first = [], ...later] = rounds;
  const mix = (round: readonly S[], number: number) => {
    const { misplaced, secret, banned } = filesOfRound(number);
    const there = move(misplaced, "trash", "left", random() < 0.75 ? "right" : "inner");
    const andBack = [...move(misplaced, "trash", "left", "right"), ...move(misplaced, "trash", "right", "left")];
    const sequences = [
      random() < 0.4 ? andBack : there,
      move(secret, "trash", "inner", "right"),
      move(banned, "takedown", "left", "right"),
      number === 0 ? move(TRIAL_FILE, "collection", "trial", "right") : [],
      number + 1 < later.length ? uploadsFor(number + 1) : [],
    ];
    return sequences.reduce<readonly (S | MoveStep)[]>((all, one) => insertedAtRandom(all, one, random), round);
  };
  return [[{ kind: "move-create" }, moveIn("trial", TRIAL_FILE), ...uploadsFor(0), ...first], ...later.map(mix)];
}

/** The captures that the archive lists. */
export async function spotsAt(
  member: Member,
  audience: Audience,
  boxes: readonly Box[] = BOXES,
): Promise<readonly Spot[]> {
  const list = async (box: Box) => {
    const { status, body, failure } = await member.call(audience, `/${box}/cdx?url=${SITE}&matchType=host`);
    if (status === 0 || status >= 500)
      throw new Error(`the captures of ${box} returned ${status}: ${failure ?? String(body)}`);
    return [...String(body).matchAll(/\.com\/(\d+)\.html/g)].map(([, file]) => spotOf(box, Number(file)));
  };
  return [...new Set((await Promise.all(boxes.map(list))).flat())];
}

export async function runMoveStep(step: MoveStep, members: readonly Member[], model: MoveModel): Promise<void> {
  const owner = members[MOVER] as Member;
  await owner.start();
  if (step.kind === "move-create")
    return create(
      owner,
      MOVE_HOLDERS.map((at) => members[at] as Member),
    );
  const { box, file } = step;
  if (step.kind === "move-in") {
    await upload(owner, box, file);
    return model.upload(box, file);
  }
  const holding = await holdersWith(members, file);
  try {
    await remove(owner, step);
  } catch (error) {
    // A rollback may have lost the file.
    if (model.present.has(spotOf(box, file))) throw error;
    return;
  }
  model.remove(box, file, step.how);
  if (box === "inner") for (const at of holding) model.guardedAt(at).add(file);
  if (step.how === "takedown") await noteTakedown(members, holding, step, model);
}

async function holdersWith(members: readonly Member[], file: number): Promise<readonly number[]> {
  const disks = await Promise.all(members.map((member) => member.onDisk(movedFile(file)).catch(String)));
  return MOVE_HOLDERS.filter((at) => disks[at] === "intact");
}

/** A holder that has not heard of a takedown yet may copy the file into another collection. */
async function noteTakedown(
  members: readonly Member[],
  holders: readonly number[],
  { box, file }: { readonly box: Box; readonly file: number },
  model: MoveModel,
): Promise<void> {
  await delay(NOTICE_MS);
  // The whole mirror may be closed at these.
  if (model.disturbed.has(MOVER)) return;
  for (const at of holders.filter((one) => members[one]?.isRunning === true && !model.disturbed.has(one))) {
    const shown = await spotsAt(members[at] as Member, "public", [box]);
    if (!shown.map(fileAt).includes(file)) model.guardedAt(at).add(file);
  }
}

function remove(
  { dataDir }: Member,
  { box: collection, file, how }: Extract<MoveStep, { how: Removal }>,
): Promise<unknown> {
  const { sha256: hash, urls } = movedFile(file);
  if (how === "collection") return sendNodeCommand(dataDir, "collection-remove", { name: collection, erase: true });
  if (how === "page")
    return sendNodeCommand(dataDir, "withdraw-page", { collection, address: urls[0] ?? "", reason: "asked for" });
  return sendNodeCommand(dataDir, "withdraw", { collection, hash, trash: how === "trash", erase: how !== "trash" });
}

async function upload(owner: Member, box: Box, file: number): Promise<void> {
  const request = { method: "POST", body: movedFile(file).bytes, headers: { "content-type": "application/warc" } };
  const { status, body } = await owner.call("staff", `/api/v1/collections/${box}/warcs?again=true`, request);
  if (status !== 200 && status !== 201) throw new Error(`move-in returned ${status}: ${String(body)}`);
}

async function create(owner: Member, holders: readonly Member[]): Promise<void> {
  for (const name of BOXES)
    await sendNodeCommand(owner.dataDir, "collection-add", { name, access: name === "inner" ? "Private" : "Public" });
  const custodians = holders.map(({ nodeId }) => nodeId);
  await sendNodeCommand(owner.dataDir, "collection-set", { name: "inner", fields: { custodians } });
  for (const [index, { dataDir }] of holders.entries()) {
    // A consent in advance to open `inner` would let the owner publish its files anyway.
    const consentFor = (name: Box) => (index === 0 ? {} : { opening: name !== "inner", deletions: true });
    for (const name of BOXES)
      await sendNodeCommand(dataDir, "mirror-add", {
        name,
        peer: owner.nodeId,
        collection: name,
        consent: consentFor(name),
      });
    const isFollowing = async () =>
      (await sendNodeCommand(dataDir, "mirror-list", {})).every(({ status }) => status.state === "Following");
    await waitUntil("the mirrors to follow", isFollowing, { deadlineMs: 120_000, everyMs: 250 });
  }
}
