/** What the `peer` commands do for archives that speak Memento or CDX. */

import { OTHER_PROTOCOLS, type OtherProtocol, otherArchiveName } from "../../contract/config/other-archive-names.ts";
import { parseHash } from "../../contract/input/hash-input.ts";
import type { Call } from "../../features/operations.ts";
import { PeerSettingsError } from "../../federation/settings/errors.ts";
import type { OtherArchiveRow } from "../../federation/settings/other-archive-editor.ts";
import type { PeerRow } from "../../federation/settings/peer-rows.ts";
import { KNOWN_ARCHIVES } from "../../model/peers/public-archives.ts";
import { badUsage } from "../../platform/config/errors.ts";
import type { ArchiveIo } from "../archive-command.ts";
import { optionOf } from "../declaration.ts";
import { givenFields } from "../option-values.ts";
import { printable } from "../printable.ts";
import type { AllPeers } from "./peer-operands.ts";

/** One line of `peer list --json`. `node_id` is the id of its entry. */
export interface OtherArchivePeer extends Omit<PeerRow, "failure" | "route"> {
  readonly protocol: OtherProtocol;
  readonly failure?: { readonly reason: string; readonly message: string };
}

interface OtherCheck {
  readonly node_id: string;
  readonly name: string;
  readonly protocol: OtherProtocol;
  readonly ok: boolean;
  readonly state: OtherArchiveRow["state"];
  readonly problem?: string;
}

type Options = Readonly<Record<string, string | readonly string[] | undefined>>;

const ONLY_ASFP = "is not for archives that speak Memento or CDX";
const STATES = {
  reachable: "alive",
  paused: "suspect",
  failing: "dead",
  unknown: "unknown",
  suspended: "unknown",
} as const;
const SUSPENDED = "it is suspended: nothing is sent to it";

export function isOtherArchive(url: string, protocol: string | undefined): boolean {
  if (protocol === undefined) return KNOWN_ARCHIVES.some(({ id }) => id === url);
  if (OTHER_PROTOCOLS.some((one) => one === protocol.toLowerCase())) return true;
  if (protocol.toLowerCase() === "asfp") return false;
  throw badUsage("--protocol is one of asfp, memento, cdx");
}

/** @throws {StartError} `BAD_USAGE` if one of them was given */
export function refuseOptions(options: Options, why: string): void {
  const [name] = Object.entries(options).find(([, value]) => value !== undefined) ?? [];
  if (name !== undefined) throw badUsage(`${optionOf(name)} ${why}`);
}

export async function addOtherArchive({ call, say }: ArchiveIo, url: string, input: Options): Promise<number> {
  const { nodeId, region, weight, index, ...options } = input;
  refuseOptions({ nodeId, region, weight, index }, ONLY_ASFP);
  const entry = await call("other-archive-add", { url, fields: givenFields(options) });
  const note = `The addresses that readers look up are now sent to ${otherArchiveName(entry)}. Test it with: archive-node peer check ${entry.id}`;
  return say(`peer ${entry.id} added`, note);
}

export async function setOtherArchive(
  { call, say }: ArchiveIo,
  id: string,
  { region, weight, index, address, ...options }: Options & { readonly address: readonly string[] },
): Promise<number> {
  refuseOptions({ region, weight, index }, ONLY_ASFP);
  if (address.length > 1) throw badUsage(`${id} has only one address`);
  await call("other-archive-set", { id, fields: givenFields({ ...options, url: address[0] }) });
  return say(`peer ${id} changed`);
}

export function otherArchivePeers({ others }: AllPeers): readonly OtherArchivePeer[] {
  return others.map(({ entry, name, state, problem = state === "suspended" ? SUSPENDED : "" }) => ({
    ...{ node_id: entry.id, display_name: name, endpoint: entry.url, protocol: entry.protocol },
    ...(entry.name !== undefined && { name: entry.name }),
    ...{ origin: "authored", admission: "approved", state: STATES[state], trust: "unknown" },
    ...(problem !== "" && { failure: { reason: state, message: printable(problem) } }),
  }));
}

/** @returns its id; `undefined` if no such archive has this id, name or address @throws {PeerSettingsError} */
export function findOtherArchive(typed: string, { peers, others }: AllPeers): string | undefined {
  if (typed === "self" || parseHash(typed) !== undefined) return undefined;
  const plain = (text: string) => text.trim().normalize("NFC").toLowerCase().replace(/\/$/, "");
  const isTyped = (text = "") => plain(text) === plain(typed);
  const byId = others.find(({ entry }) => isTyped(entry.id));
  const named = byId === undefined ? others.filter(({ name, entry }) => isTyped(name) || isTyped(entry.url)) : [byId];
  if (named.length === 0) return undefined;
  const nodes = peers.filter(({ name }) => isTyped(name));
  const nodeIds = [...named.map(({ entry }) => entry.id), ...nodes.map(({ node_id }) => node_id)];
  if (nodeIds.length > 1) throw new PeerSettingsError("PEER_AMBIGUOUS", { typed, nodeIds });
  return nodeIds[0];
}

/** @throws {StartError} `BAD_USAGE` */
export function otherArchiveId(typed: string, all: AllPeers): string {
  const id = findOtherArchive(typed, all);
  if (id === undefined) throw badUsage(`"${typed}" is not a Memento or CDX archive; see archive-node peer list`);
  return id;
}

/** @param typed - `all` stands for those that are switched on @throws {StartError} `BAD_USAGE` */
export async function otherArchiveIds(call: Call, typed: readonly string[]): Promise<readonly string[]> {
  if (typed.length === 0) return [];
  const all = await call("peer-list-all", {});
  return typed.flatMap((one) => (one === "all" ? activeIds(all) : otherArchiveId(one, all)));
}

/** @param typed - absent: all that are switched on */
export async function checkOtherArchives(
  call: Call,
  typed: string | undefined,
  all: AllPeers,
): Promise<readonly OtherCheck[]> {
  const ids = typed === undefined ? activeIds(all) : [findOtherArchive(typed, all) ?? []].flat();
  const rows = await Promise.all(ids.map((id) => call("other-archive-check", { id })));
  return rows.map(({ entry: { id, protocol }, name, state, problem = state === "suspended" ? SUSPENDED : "" }) => ({
    ...{ node_id: id, name, protocol, state, ok: state === "reachable" },
    ...(problem !== "" && { problem }),
  }));
}

export function otherCheckLine({ name, protocol, ok, problem = "no request was sent" }: OtherCheck): string {
  return ok ? `${name}: responds over ${protocol}\n` : `${name}: not connected\n  Failed: ${printable(problem)}\n`;
}

function activeIds({ others }: AllPeers): readonly string[] {
  return others.flatMap(({ entry, state }) => (state === "suspended" ? [] : entry.id));
}
