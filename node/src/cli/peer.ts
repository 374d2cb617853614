/** `archive-node peer`: manages the peers of this node and their addresses. */

import { EXIT_CODES } from "../contract/exit-codes.ts";
import { shownAddress, typedAddress } from "../contract/federation-url.ts";
import { parseHash } from "../contract/hash-input.ts";
import { isIndexPeer } from "../contract/peer-roles.ts";
import type { PeerRow } from "../federation/settings/peer-rows.ts";
import { ControlError } from "../operations/errors.ts";
import { StartError } from "../platform/config/errors.ts";
import { commandOn, dataFolderOf } from "./data-folder.ts";
import type { Input } from "./declarations/all-commands.ts";
import {
  addOtherArchive,
  findOtherArchive,
  isOtherArchive,
  type OtherArchivePeer,
  otherArchivePeers,
  refuseOptions,
  setOtherArchive,
} from "./other-archives.ts";
import { allPeers, peerOperand } from "./peer-operands.ts";
import { tableOf } from "./table.ts";

const COLUMNS: Readonly<Record<string, (row: PeerRow | OtherArchivePeer) => string>> = {
  "NODE ID": (row) => row.node_id,
  ENDPOINT: (row) => shownAddress(row.endpoint ?? "-"),
  ORIGIN: (row) => row.origin,
  ADMISSION: (row) => row.admission,
  STATE: (row) => row.state,
  TRUST: (row) => row.trust,
  ROUTE: (row) => ("protocol" in row ? row.protocol : (row.route ?? "-")),
  NAME: (row) => row.display_name ?? row.name ?? "-",
  ROLES: (row) => ("protocol" in row ? "-" : (row.roles ?? ["default"]).join(",") || "none"),
  PROBLEM: (row) => row.failure?.message ?? "",
};

export async function peerAdd(input: Input<"peer add">): Promise<number> {
  if (isOtherArchive(input)) return addOtherArchive(input);
  const { data, url, nodeId: typedId, protocol: _protocol, replayUrl, requestsPerMinute, ...options } = input;
  refuseOptions({ replayUrl, requestsPerMinute }, "needs --protocol memento or cdx");
  const dataDir = dataFolderOf(data);
  const endpoint = typedAddress(url);
  if (endpoint === undefined) {
    throw new StartError("BAD_USAGE", { reason: "URL: expected an address such as https://archive.example.org:8443" });
  }
  const nodeId = typedId === undefined ? undefined : nodeIdOf(typedId);
  await commandOn(dataDir, "peer-add", {
    endpoint,
    fields: givenFields(options),
    ...(nodeId === undefined ? {} : { nodeId }),
  });
  await checkIndexRole(dataDir, nodeId, options.index);
  process.stdout.write(`peer ${nodeId ?? ""} added\n`);
  return EXIT_CODES.ok;
}

export async function peerList({ data, json }: Input<"peer list">): Promise<number> {
  const all = await allPeers(dataFolderOf(data));
  const rows = [...all.peers, ...otherArchivePeers(all)];
  process.stdout.write(json ? `${JSON.stringify(rows)}\n` : tableOf(rows, COLUMNS));
  return EXIT_CODES.ok;
}

const CHANGES = {
  "peer-remove": "removed",
  "peer-approve": "approved",
  "peer-block": "blocked",
  "peer-unblock": "unblocked",
} as const;

const changePeer =
  (name: keyof typeof CHANGES) =>
  async ({ data, peer }: Input<"peer remove">): Promise<number> => {
    const dataDir = dataFolderOf(data);
    const all = await allPeers(dataDir);
    const other = findOtherArchive(peer, all);
    if (other !== undefined) return changeOtherArchive(dataDir, name, other);
    const { nodeId, suffix } = await peerOperand(dataDir, peer, all);
    await commandOn(dataDir, name, { nodeId });
    process.stdout.write(`peer ${nodeId} ${CHANGES[name]}${suffix}\n`);
    return EXIT_CODES.ok;
  };

async function changeOtherArchive(dataDir: string, name: keyof typeof CHANGES, id: string): Promise<number> {
  if (name !== "peer-remove") {
    const reason = `${id} is never trusted and cannot call this archive: use peer set --suspend, or peer remove`;
    throw new StartError("BAD_USAGE", { reason });
  }
  await commandOn(dataDir, "other-archive-remove", { id });
  process.stdout.write(`peer ${id} removed\n`);
  return EXIT_CODES.ok;
}

export const peerRemove = changePeer("peer-remove");
export const peerBlock = changePeer("peer-block");
export const peerUnblock = changePeer("peer-unblock");

/** Anyone can announce a name, or generate a key whose node id starts like another. */
export async function peerApprove(input: Input<"peer approve">): Promise<number> {
  if (parseHash(input.peer) === undefined) {
    const reason = "give the whole node id, as confirmed by the archive's administrator; see archive-node peer list";
    throw new StartError("BAD_USAGE", { reason: `"${input.peer}" is not a node id: ${reason}` });
  }
  return changePeer("peer-approve")(input);
}

export async function peerSet({ data, peer, ...options }: Input<"peer set">): Promise<number> {
  const dataDir = dataFolderOf(data);
  const all = await allPeers(dataDir);
  const other = findOtherArchive(peer, all);
  if (other !== undefined) return setOtherArchive(dataDir, other, options);
  const { replayUrl, requestsPerMinute } = options;
  refuseOptions({ replayUrl, requestsPerMinute }, "is only for archives that speak Memento or CDX");
  const { nodeId, suffix } = await peerOperand(dataDir, peer, all);
  await commandOn(dataDir, "peer-set", { nodeId, fields: givenFields(options) });
  await checkIndexRole(dataDir, nodeId, options.index);
  process.stdout.write(`peer ${nodeId} changed${suffix}\n`);
  return EXIT_CODES.ok;
}

/** A running node of an earlier release ignores the option without an error. @throws {ControlError} `REFUSED` */
async function checkIndexRole(dataDir: string, nodeId: string | undefined, typed: string | undefined): Promise<void> {
  if (typed?.trim() !== "true") return;
  const rows = await commandOn(dataDir, "peer-list", {});
  if (rows.some(({ node_id, roles }) => node_id === nodeId && isIndexPeer(roles))) return;
  const message = "the running node is of an earlier release and ignored --index: upgrade it, and repeat the command";
  throw new ControlError("REFUSED", { message });
}

/** The options that were given. The values of a repeated one become lines. */
export function givenFields(
  options: Readonly<Record<string, string | readonly string[] | undefined>>,
): Record<string, string> {
  const given = Object.entries(options).map(([name, value = []]) => [name, [value].flat()] as const);
  return Object.fromEntries(
    given.flatMap(([name, values]) => (values.length === 0 ? [] : [[name, values.join("\n")]])),
  );
}

function nodeIdOf(text: string): string {
  const nodeId = parseHash(text);
  if (nodeId !== undefined) return nodeId;
  throw new StartError("BAD_USAGE", {
    reason: `"${text}" is not a node id: expected 64 characters of 0-9 and a-f, as printed by archive-node identity`,
  });
}
