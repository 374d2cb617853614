/** `archive-node collection`: creates collections, sets who may keep them, and restores them from their mirrors. */
import type { CollectionHolder } from "../contract/collection-holders.ts";
import { EXIT_CODES } from "../contract/exit-codes.ts";
import { parseHash } from "../contract/hash-input.ts";
import type { IndexingSetting } from "../contract/indexing.ts";
import { shortId } from "../contract/peer-name.ts";
import type { RestoreStatus } from "../contract/restore-status.ts";
import { COPY_FIELDS, type CustodyFields } from "../contract/settings/custody-fields.ts";
import { StartError } from "../platform/config/errors.ts";
import { commandOn, dataFolderOf } from "./data-folder.ts";
import type { Input } from "./declarations/all-commands.ts";
import { givenFields } from "./peer.ts";
import { peerOperand } from "./peer-operands.ts";
import { tableOf } from "./table.ts";

const ACCESS_LEVELS = ["Public", "Federation", "Private"] as const;

const RESTORE_COLUMNS: Readonly<Record<string, (status: RestoreStatus) => string>> = {
  COLLECTION: ({ collection }) => collection,
  STATE: ({ state }) => state,
  FILES: ({ files, totalFiles }) => `${files}/${totalFiles}`,
  HOLDERS: ({ holders }) =>
    holders.map(({ name, nodeId, isTrusted }) => (isTrusted ? name : `${nodeId} (not trusted)`)).join(", ") || "-",
  PROBLEM: ({ problem = "" }) => problem,
};

const HOLDER_COLUMNS: Readonly<Record<string, (holder: CollectionHolder) => string>> = {
  HOLDER: ({ name }) => name,
  ROLE: ({ role }) => role,
  RULES: ({ state }) => state,
  "CONFIRMED VERSION": ({ confirmedVersion }) => (confirmedVersion ? new Date(confirmedVersion).toISOString() : "-"),
  "CONSENT PENDING": ({ pending }) => pending.join(", ") || "-",
  DECLINED: ({ declined }) => declined.join(", ") || "-",
};

/** @throws {StartError} `BAD_USAGE` */
export function accessLevelOf(typed: string): (typeof ACCESS_LEVELS)[number] {
  const access = ACCESS_LEVELS.find((level) => level.toLowerCase() === typed.toLowerCase());
  if (access !== undefined) return access;
  throw new StartError("BAD_USAGE", { reason: `--access: expected one of ${ACCESS_LEVELS.join(", ")}` });
}

export async function collectionList({ data, json }: Input<"collection list">): Promise<number> {
  const dataDir = dataFolderOf(data);
  const entries = await commandOn(dataDir, "collection-list", {});
  if (json) return printed(`${JSON.stringify(entries.map(({ value, owner }) => ({ ...value, managedBy: owner })))}\n`);
  const names = new Map((await commandOn(dataDir, "peer-list", {})).map((row) => [row.node_id, row.display_name]));
  const listed = (ids: readonly string[]) => ids.map((id) => names.get(id) ?? shortId(id)).join(", ") || "none";
  const rows = entries.map(({ value, owner }) => ({ ...value, ...value.mirror, managedBy: owner }));
  const table = tableOf(rows, {
    COLLECTION: ({ name }) => name,
    ACCESS: ({ access }) => access,
    "MANAGED BY": ({ managedBy }) => managedBy,
    "MIN/TARGET/MAX": ({ copies }) => COPY_FIELDS.map((field) => copies?.[field] ?? "-").join("/"),
    CUSTODIANS: ({ custodians = [] }) => listed(custodians),
    HOLDERS: ({ holders }) => (holders === undefined ? "all" : listed(holders)),
    "FULL TEXT": ({ fullText }) => (fullText === false ? "off" : "on"),
  });
  return printed(table);
}

export async function collectionAdd({
  data,
  name,
  access: typed = "Public",
  fullText,
}: Input<"collection add">): Promise<number> {
  const access = accessLevelOf(typed);
  await commandOn(dataFolderOf(data), "collection-add", { name, access, ...indexingIn(fullText) });
  return printed(`collection ${name} created (${access})\n`);
}

export async function collectionSet(input: Input<"collection set">): Promise<number> {
  const { data, name, custodian, holder, fullText, featured, ...copies } = input;
  const dataDir = dataFolderOf(data);
  const idsOf = async (typed: readonly string[]): Promise<string[]> => {
    const ids: string[] = [];
    for (const peer of typed) if (peer !== "" && peer !== "none") ids.push((await peerOperand(dataDir, peer)).nodeId);
    return ids;
  };
  const isForAll = holder.every((peer) => peer === "" || peer === "all");
  const fields: CustodyFields = {
    ...givenFields(copies),
    ...(custodian.length > 0 && { custodians: await idsOf(custodian) }),
    ...(holder.length > 0 && { holders: isForAll ? "all" : await idsOf(holder) }),
  };
  await commandOn(dataDir, "collection-set", {
    name,
    fields,
    ...indexingIn(fullText),
    ...(featured !== undefined && { featured: stateOf("--featured", featured) === "on" }),
  });
  if ((fields.custodians ?? []).length > 0) {
    process.stderr.write(`The administrators of its custodians can read every file of ${name}, even hidden ones.\n`);
  }
  return printed(`collection ${name} changed\n`);
}

export async function collectionHolders({ data, name, json }: Input<"collection holders">): Promise<number> {
  const report = await commandOn(dataFolderOf(data), "collection-holders", { name });
  if (json) return printed(`${JSON.stringify(report)}\n`);
  printed(report.holders.length === 0 ? "no holder is known\n" : tableOf(report.holders, HOLDER_COLUMNS));
  const { files, isCut, examples } = report.needCustodian;
  if (files === 0 && !isCut) return EXIT_CODES.ok;
  printed(`\nfiles that only custodians can copy: ${isCut ? "at least " : ""}${files}\n`);
  printed(tableOf(examples, { HASH: ({ hash }) => hash, FILE: ({ filename = "-" }) => filename }));
  return printed(`to name custodians, run archive-node collection set ${name} --custodian PEER\n`);
}

export async function collectionAdmit({ data, name, peer }: Input<"collection admit">): Promise<number> {
  const dataDir = dataFolderOf(data);
  await commandOn(dataDir, "collection-admit", { name, peer: (await peerOperand(dataDir, peer)).nodeId });
  return printed(`${peer} may mirror ${name}, and learns its excluded and withdrawn addresses\n`);
}

export async function collectionReopen({ data, name }: Input<"collection reopen">): Promise<number> {
  await commandOn(dataFolderOf(data), "collection-reopen", { name });
  return printed(`the settings of ${name} apply again\n`);
}

export async function collectionCopy({ data, name, stop }: Input<"collection copy">): Promise<number> {
  const sources = (await commandOn(dataFolderOf(data), "collection-copy", { name, copy: !stop })).join(", ");
  if (stop) return printed(`the remaining files of ${name} stay in place at ${sources}\n`);
  return printed(
    `copying the files of ${name} from ${sources}; keep them until archive-node source show NAME --wait has succeeded\n`,
  );
}

export async function collectionRestore({ data, url, nodeId: typed }: Input<"collection restore">): Promise<number> {
  const dataDir = dataFolderOf(data);
  const nodeId = typed === undefined ? undefined : parseHash(typed);
  if (typed !== undefined && nodeId === undefined) {
    throw new StartError("BAD_USAGE", { reason: "--node-id: expected 64 characters of 0-9 and a-f" });
  }
  const names = await commandOn(dataDir, "collection-restore", { address: url, ...(nodeId && { nodeId }) });
  const rows = await commandOn(dataDir, "collection-restores", {});
  printed(`found ${names.join(", ")}\n`);
  if (rows.length > 0)
    printed(`${tableOf(rows, RESTORE_COLUMNS)}to follow the files, run archive-node collection restores\n`);
  return rows.some(({ state }) => state === "Blocked") ? EXIT_CODES.damaged : EXIT_CODES.ok;
}

export async function collectionRestores({ data, json }: Input<"collection restores">): Promise<number> {
  const rows = await commandOn(dataFolderOf(data), "collection-restores", {});
  if (json) return printed(`${JSON.stringify(rows)}\n`);
  return printed(rows.length === 0 ? "no restore is running\n" : tableOf(rows, RESTORE_COLUMNS));
}

export async function collectionEndRestore({ data, name }: Input<"collection end-restore">): Promise<number> {
  await commandOn(dataFolderOf(data), "collection-end-restore", { name });
  return printed(`the restore of ${name} is ended\n`);
}

function indexingIn(typed: string | undefined): IndexingSetting {
  return typed === undefined ? {} : { fullText: stateOf("--full-text", typed) !== "off" };
}

/** @returns `on`, `off`, or an empty text for the default */
function stateOf(option: string, typed: string): string {
  const state = typed.toLowerCase();
  if (["on", "off", ""].includes(state)) return state;
  throw new StartError("BAD_USAGE", { reason: `${option}: expected on or off` });
}

function printed(text: string): number {
  process.stdout.write(text);
  return EXIT_CODES.ok;
}
