/** Seeded steps in which the first archive deletes a mirrored collection and its files, and gets them back, and how they are run. */
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { sha256Of } from "../../testkit/clients/uploads.ts";
import { gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { waitUntil } from "../../testkit/wait-until.ts";
import type { Member } from "./member.ts";
import { insertedAtRandom, OWNER } from "./mirror-steps.ts";
import {
  type Deletable,
  EXCLUDED_FILE,
  SHOWN_FILES,
  UNDONE_FILES,
  type UndoModel,
  WITHDRAWN_FILE,
} from "./undo-model.ts";

/** Its name at every archive. */
export const UNDONE = "undone";
const CUSTODIAN = 1;

export type UndoStep =
  | { readonly kind: "undo-create" }
  /** `undo-restore` is from the trash, `undo-recover` from the mirrors. */
  | { readonly kind: "undo-trash" | "undo-restore" | "undo-erase" | "undo-recover"; readonly what: Deletable }
  /** `collection restore`, which must undo nothing. */
  | { readonly kind: "undo-rebuild"; readonly from: number };

export const isUndoStep = (step: { readonly kind: string }): step is UndoStep => step.kind.startsWith("undo-");
const urlOf = (file: number): string => `https://undone.example.com/${file}`;
const FILES = UNDONE_FILES.map((file) =>
  gzipEach([warcRecord({ uri: urlOf(file), block: httpResponse({ body: `<html><p>undone ${file}</p></html>` }) })]),
);
const hashOf = (file: number): string => sha256Of(FILES[file] as Buffer);

/** Each round ends with a deletion, which must last until the archives have settled. Pure. */
export function withUndoSteps<S>(
  rounds: readonly (readonly S[])[],
  random: () => number,
  archives: number,
): readonly (readonly (S | UndoStep)[])[] {
  const below = (count: number): number => Math.floor(random() * count);
  const anyFile = (): number => SHOWN_FILES[below(SHOWN_FILES.length)] as number;
  const [first = [], ...later] = rounds;
  const undone = (what: Deletable): readonly UndoStep[] => [
    { kind: "undo-trash", what },
    { kind: random() < 0.5 ? "undo-restore" : "undo-erase", what },
    { kind: "undo-erase", what },
    { kind: "undo-rebuild", from: 1 + below(archives - 1) },
    { kind: "undo-recover", what },
  ];
  const mix = (round: readonly S[]) => {
    const last: UndoStep = {
      kind: random() < 0.5 ? "undo-trash" : "undo-erase",
      what: random() < 0.5 ? "collection" : anyFile(),
    };
    return insertedAtRandom(round, [...undone(anyFile()), ...undone("collection"), last], random);
  };
  return [[{ kind: "undo-create" }, ...first], ...later.map(mix)];
}

export async function runUndoStep(step: UndoStep, members: readonly Member[], model: UndoModel): Promise<void> {
  const owner = members[OWNER] as Member;
  await owner.start();
  if (step.kind === "undo-create") return create(owner, members);
  if (step.kind === "undo-rebuild") {
    const address = `https://127.0.0.1:${members[step.from]?.port}`;
    const { nodeId } = members[step.from] as Member;
    // It would make the holder a peer again.
    const isPeer = (await sendNodeCommand(owner.dataDir, "peer-list", {})).some(
      (peer) => peer.node_id === nodeId && peer.state === "alive" && peer.admission !== "blocked",
    );
    if (isPeer) await sendNodeCommand(owner.dataDir, "collection-restore", { address }).catch(() => undefined);
    return;
  }
  // A request is refused if no holder can be reached, or if an earlier one was.
  const refusal = await request(owner, step.kind, step.what).then(() => undefined, String);
  const isDone = refusal === undefined;
  console.log(`${JSON.stringify(step)} was ${isDone ? "carried out" : `refused: ${refusal}`}`);
  if (isDone && (step.kind === "undo-trash" || step.kind === "undo-erase")) model.delete(step.what);
  else if (isDone) model.recover(step.what);
}

/** @throws if the owner refuses */
export function request(
  { dataDir }: Member,
  kind: Extract<UndoStep, { what: Deletable }>["kind"],
  what: Deletable,
): Promise<unknown> {
  const [name, collection, trash] = [UNDONE, UNDONE, kind === "undo-trash"];
  if (what === "collection") {
    if (kind === "undo-recover") return sendNodeCommand(dataDir, "collection-recover", { name });
    if (kind === "undo-restore") return sendNodeCommand(dataDir, "trash-restore-collection", { collection });
    return sendNodeCommand(dataDir, "collection-remove", { name, trash, erase: !trash });
  }
  const hash = hashOf(what);
  if (kind === "undo-recover") return sendNodeCommand(dataDir, "collection-recover", { name, files: [hash] });
  if (kind === "undo-restore") return sendNodeCommand(dataDir, "trash-restore-file", { collection, hash });
  return sendNodeCommand(dataDir, "withdraw", { collection, hash, trash, erase: !trash });
}

/** The files whose page the public can open. */
export async function undoneFilesAt(member: Member): Promise<readonly number[]> {
  const replies = await Promise.all(
    UNDONE_FILES.map((file) => member.call("public", `/${UNDONE}/2030id_/${urlOf(file)}`)),
  );
  return UNDONE_FILES.filter((file) => replies[file]?.status === 200);
}

export async function saveUndoneRules(owner: Member): Promise<void> {
  const fields = { name: UNDONE, access: "Public", embargo: "0", exclude: urlOf(EXCLUDED_FILE), do: "save" };
  const status = await (await owner.person()).send("/collection", "/collection", fields);
  if (status !== 303) throw new Error(`the settings form returned ${status}`);
}

async function create(owner: Member, members: readonly Member[]): Promise<void> {
  const holders = members.filter((member) => member !== owner);
  const untilShown = (files: readonly number[]) =>
    waitUntil(
      `the mirrors to show the files ${files.join()}`,
      async () => (await Promise.all(holders.map(undoneFilesAt))).every((shown) => shown.join() === files.join()),
      { deadlineMs: 120_000, everyMs: 500 },
    );
  await sendNodeCommand(owner.dataDir, "collection-add", { name: UNDONE, access: "Public" });
  const custodians = [members[CUSTODIAN]?.nodeId ?? ""];
  await sendNodeCommand(owner.dataDir, "collection-set", { name: UNDONE, fields: { custodians } });
  for (const body of FILES) {
    const upload = { method: "POST", body, headers: { "content-type": "application/warc" } };
    await owner.call("staff", `/api/v1/collections/${UNDONE}/warcs`, upload);
  }
  for (const { dataDir } of holders)
    await sendNodeCommand(dataDir, "mirror-add", { name: UNDONE, peer: owner.nodeId, collection: UNDONE });
  await untilShown(UNDONE_FILES);
  await request(owner, "undo-erase", WITHDRAWN_FILE);
  await saveUndoneRules(owner);
  await untilShown(SHOWN_FILES);
}
