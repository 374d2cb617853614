/** `archive-node mirror`: the collections of peers that this archive keeps. */

import { EXIT_CODES } from "../contract/exit-codes.ts";
import type { MirrorOffer, MirrorStatus } from "../contract/mirror-status.ts";
import { shortId } from "../contract/peer-name.ts";
import { type MirrorFields, mirrorFieldsOf, withMirrorFields } from "../contract/settings/mirror-fields.ts";
import type { MirrorSetting } from "../contract/settings/mirrors.ts";
import { badUsage } from "../platform/config/errors.ts";
import type { MirrorRow } from "../start/control/mirror-commands.ts";
import { commandOn, dataFolderOf } from "./data-folder.ts";
import type { Input } from "./declarations/all-commands.ts";
import { optionOf } from "./declarations/declaration.ts";
import { givenFields } from "./peer.ts";
import { peerOperand } from "./peer-operands.ts";
import { printable } from "./printable.ts";
import { tableOf } from "./table.ts";

const DARK_NOTE = "This is a dark copy: it has content that readers here do not see.\n";

const OFFER_COLUMNS: Readonly<Record<string, (offer: MirrorOffer) => string>> = {
  COLLECTION: (offer) => offer.collection,
  OWNER: (offer) => shortId(offer.owner),
  FILES: (offer) => String(offer.files),
  BYTES: (offer) => String(offer.bytes),
  DARK: (offer) => (offer.dark ? "yes" : "no"),
  "MIRRORED AS": (offer) => offer.mirroredAs ?? "-",
  TITLE: (offer) => printable(offer.title) || "-",
};

export async function mirrorOffers({ data, peer, json }: Input<"mirror offers">): Promise<number> {
  const dataDir = dataFolderOf(data);
  const { nodeId } = await peerOperand(dataDir, peer);
  const offers = await commandOn(dataDir, "mirror-offers", { peer: nodeId });
  return printed(json ? `${JSON.stringify(offers)}\n` : tableOf(offers, OFFER_COLUMNS));
}

export async function mirrorAdd(input: Input<"mirror add">): Promise<number> {
  const { data, name, peer, collection = name, divided, indexOnly, takeOver, ...options } = input;
  const dataDir = dataFolderOf(data);
  const { nodeId } = await peerOperand(dataDir, peer);
  const fields = {
    ...givenFields(options),
    divided: String(divided),
    indexOnly: String(indexOnly),
    takeOver: String(takeOver),
  };
  const { status } = await commandOn(dataDir, "mirror-add", changed({ name, peer: nodeId, collection }, fields));
  if (status.message !== undefined) process.stderr.write(`${printable(status.message)}\n`);
  return printed(`mirror ${name} added; to follow its copies, run archive-node copies ${name}\n`);
}

export async function mirrorSet({ data, name, ...options }: Input<"mirror set">): Promise<number> {
  const dataDir = dataFolderOf(data);
  const { entry } = await commandOn(dataDir, "mirror-show", { name });
  if (entry === undefined) throw badUsage(`the mirror ${name} was removed; add it again with archive-node mirror add`);
  await commandOn(dataDir, "mirror-set", changed(entry.value, givenFields(options)));
  return printed(`mirror ${name} changed\n`);
}

export async function mirrorList({ data, json }: Input<"mirror list">): Promise<number> {
  const dataDir = dataFolderOf(data);
  const rows = (await commandOn(dataDir, "mirror-list", {})).map(({ status, copying }) => ({ ...status, copying }));
  if (json) return printed(`${JSON.stringify(rows)}\n`);
  const nameOf = await peerNames(dataDir);
  const table = tableOf(rows, {
    MIRROR: (row) => row.name,
    STATE: stateOf,
    DARK: (row) => (row.dark ? "yes" : "no"),
    FILES: (row) => String(row.files),
    BYTES: (row) => String(row.bytes),
    MISSING: (row) => String(row.copying?.missingFiles ?? "-"),
    PENDING: (row) => row.pending.map(({ kind }) => kind).join(",") || "-",
    COLLECTION: (row) => row.collection,
    OWNER: (row) => nameOf(row.peer),
  });
  return printed(table);
}

export async function mirrorShow({ data, name, json }: Input<"mirror show">): Promise<number> {
  const dataDir = dataFolderOf(data);
  const { status, entry, copying } = await commandOn(dataDir, "mirror-show", { name });
  if (json)
    return printed(`${JSON.stringify({ ...status, copying, settings: entry?.value, managedBy: entry?.owner })}\n`);
  const nameOf = await peerNames(dataDir);
  const options = Object.entries(entry === undefined ? {} : mirrorFieldsOf(entry.value)).flatMap(([field, text = ""]) =>
    text.split("\n").map((value) => `${optionOf(field)} ${value}`),
  );
  const lines = [
    `follows:     ${status.collection} of ${nameOf(status.peer)}`,
    `state:       ${stateOf(status)}${status.message === undefined ? "" : `: ${status.message}`}`,
    `stored:      ${status.files} files, ${status.bytes} bytes`,
    `copying:     ${copying === undefined ? "-" : copyingText(copying)}`,
    `holders:     ${status.holders.map(({ nodeID }) => nameOf(nodeID)).join(", ") || "-"}`,
    `managed by:  ${entry?.owner ?? "-"}`,
    ...(status.ownFilesIn === undefined ? [] : [`own files:   moved to the collection ${status.ownFilesIn}`]),
    ...options,
    ...status.pending.flatMap(({ id, summary }) => [
      `waits for consent: ${summary}`,
      `  archive-node mirror consent ${name} ${id}`,
      `  archive-node mirror decline ${name} ${id}`,
    ]),
    ...(status.declined ?? []).map(({ id, summary }) => `declined:    ${summary} (${id})`),
  ];
  return printed(`${lines.map(printable).join("\n")}\n${status.dark ? DARK_NOTE : ""}`);
}

export async function mirrorConsent({ data, name, id }: Input<"mirror consent">): Promise<number> {
  await commandOn(dataFolderOf(data), "mirror-consent", { name, id });
  return printed(`the change of ${name} is accepted\n`);
}

export async function mirrorDecline({ data, name, id }: Input<"mirror decline">): Promise<number> {
  await commandOn(dataFolderOf(data), "mirror-decline", { name, id });
  return printed(`the change of ${name} is declined\n`);
}

export async function mirrorAdopt({ data, name }: Input<"mirror adopt">): Promise<number> {
  await commandOn(dataFolderOf(data), "mirror-adopt", { name });
  process.stderr.write(
    `archive-node: warning: your staff can now read all of ${name}, also what its owner restricted, and the owner's withdrawals no longer reach it\n`,
  );
  return printed(`${name} is now a collection of this archive\n`);
}

export async function mirrorRemove({ data, name, deleteFiles }: Input<"mirror remove">): Promise<number> {
  await commandOn(dataFolderOf(data), "mirror-remove", { name, files: deleteFiles ? "delete" : "keep" });
  return printed(`mirror ${name} removed; its files are ${deleteFiles ? "deleted" : "kept"}\n`);
}

function changed(mirror: MirrorSetting, fields: MirrorFields): MirrorSetting {
  const result = withMirrorFields(mirror, fields);
  if ("name" in result) return result;
  throw badUsage(`${result.field === "name" ? "NAME" : optionOf(result.field)}: ${result.problem}`);
}

async function peerNames(dataDir: string): Promise<(nodeId: string) => string> {
  const names = new Map((await commandOn(dataDir, "peer-list", {})).map((row) => [row.node_id, row.display_name]));
  return (nodeId) => names.get(nodeId) ?? shortId(nodeId);
}

function copyingText({ state, reason, missingFiles, filesElsewhere }: NonNullable<MirrorRow["copying"]>): string {
  const cause = reason === undefined ? "" : ` (${reason})`;
  return `${state}${cause}; ${missingFiles} files missing, ${filesElsewhere} kept by other holders`;
}

function stateOf({ state, suspended, indexOnly }: MirrorStatus): string {
  return `${state}${suspended ? ",Suspended" : ""}${indexOnly === true ? ",IndexOnly" : ""}`;
}

function printed(text: string): number {
  process.stdout.write(text);
  return EXIT_CODES.ok;
}
