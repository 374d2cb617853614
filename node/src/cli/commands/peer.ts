/** `archive-node peer`: manages the peers of this node and their addresses. */

import { shownAddress, typedAddress } from "../../contract/identity/federation-url.ts";
import { parseHash } from "../../contract/input/hash-input.ts";
import type { PeerRow } from "../../federation/settings/peer-rows.ts";
import { PUBLIC_ARCHIVES } from "../../model/peers/public-archives.ts";
import { badUsage } from "../../platform/config/errors.ts";
import { type ArchiveIo, archiveCommand } from "../archive-command.ts";
import { type Commands, command, JSON_OUTPUT } from "../declaration.ts";
import { given, givenFields } from "../option-values.ts";
import { type Columns, columnsOf, tableOf } from "../table.ts";
import { INVITATION_COMMANDS } from "./invitation.ts";
import {
  addOtherArchive,
  findOtherArchive,
  isOtherArchive,
  type OtherArchivePeer,
  otherArchivePeers,
  refuseOptions,
  setOtherArchive,
} from "./other-archives.ts";
import { PEER_CHECK_COMMANDS } from "./peer-check.ts";
import { peerOperand } from "./peer-operands.ts";

const COLUMNS: Columns<PeerRow | OtherArchivePeer> = {
  "NODE ID": "node_id",
  ENDPOINT: (row) => shownAddress(row.endpoint ?? "-"),
  ...columnsOf("origin", "admission", "state", "trust"),
  ROUTE: (row) => ("protocol" in row ? row.protocol : (row.route ?? "-")),
  NAME: (row) => row.display_name ?? row.name ?? "-",
  ROLES: (row) => ("protocol" in row ? "-" : (row.roles ?? ["default"]).join(",") || "none"),
  PROBLEM: (row) => row.failure?.message ?? "",
};

const CHANGES = {
  "peer-remove": "removed",
  "peer-approve": "approved",
  "peer-block": "blocked",
  "peer-unblock": "unblocked",
} as const;

const PEER_OPTIONS = {
  "--name TEXT": "Its name on this archive's pages and in commands.",
  "--region NAME": "Its region. Copies are spread over regions.",
  "--weight N": "Its priority for searches, up to 1000. With 0, searches across archives skip it. Default: `100`.",
  "--index BOOLEAN":
    "With the role `index`, it answers searches for the archives whose pages it has. Its other roles stay, and it gets `search` if it lacks that. Default: `false`.",
} as const;

const OTHER_ARCHIVE_OPTIONS = {
  "--replay-url URL": "For Memento and CDX: the base to which `TIMESTAMPid_/URL` is appended. OutbackCDX needs it.",
  "--requests-per-minute N": "For Memento and CDX: the limit for requests to its index.",
} as const;

export const COMMANDS: Commands = {
  "peer add": archiveCommand({
    description:
      "Trusts an archive and connects to it. `URL` is `none` if it has no incoming port. With `--protocol memento` or `cdx`, or with an id from `peer public` as `URL`, it adds an archive that runs other software. That one is never trusted, and receives the addresses that readers look up.",
    operands: ["URL"],
    options: {
      "--node-id ID":
        "Its node id. If omitted, the command exits with 1 and, if the node is running, prints the id claimed at that address.",
      ...PEER_OPTIONS,
      "--protocol NAME":
        "`asfp` (default); `memento`: `timemap/link/` is appended to `URL`; `cdx`: `URL` is a CDX server.",
      ...OTHER_ARCHIVE_OPTIONS,
    },
    run: async ({ url, ...rest }, io) => {
      if (isOtherArchive(url, rest.protocol)) return addOtherArchive(io, url, rest);
      const { nodeId: typedId, protocol: _protocol, replayUrl, requestsPerMinute, ...options } = rest;
      refuseOptions({ replayUrl, requestsPerMinute }, "needs --protocol memento or cdx");
      const endpoint = typedAddress(url);
      if (endpoint === undefined) throw badUsage("URL: expected an address such as https://archive.example.org:8443");
      const nodeId = typedId === undefined ? undefined : nodeIdOf(typedId);
      await io.call("peer-add", { endpoint, fields: givenFields(options), ...given({ nodeId }) });
      return io.say(`peer ${nodeId ?? ""} added`);
    },
  }),
  "peer public": command({
    description: "Lists well-known public archives. None is used until `peer add ID` switches it on.",
    options: JSON_OUTPUT,
    run: (_input, { show }) => {
      const note = "archive-node peer add ID switches one on. The addresses that readers look up are then sent there.";
      return show(PUBLIC_ARCHIVES, tableOf(PUBLIC_ARCHIVES, columnsOf("id", "name", "protocol", "url")), note);
    },
  }),
  "peer list": archiveCommand({
    description:
      "Lists all peers, and the archives that wait for approval. Other commands, except `peer approve` and `request`, accept a name, a node id or its first 8 or more characters as `PEER`.",
    run: async (_input, { call, show }) => {
      const all = await call("peer-list-all", {});
      const rows = [...all.peers, ...otherArchivePeers(all)];
      return show(rows, tableOf(rows, COLUMNS));
    },
  }),
  "peer approve": archiveCommand({
    description: "Trusts an archive that was discovered or blocked. `PEER` must be its whole node id.",
    operands: ["PEER"],
    run: async ({ peer }, io) => {
      // Anyone can announce a name, or generate a key whose node id starts like another.
      if (parseHash(peer) !== undefined) return changePeer(io, "peer-approve", peer);
      const reason = "give the whole node id, as confirmed by the archive's administrator; see archive-node peer list";
      throw badUsage(`"${peer}" is not a node id: ${reason}`);
    },
  }),
  "peer block": archiveCommand({
    hasPreview: true,
    description: "Blocks an archive, regardless of other settings for it.",
    operands: ["PEER"],
    run: ({ peer }, io) => changePeer(io, "peer-block", peer),
  }),
  "peer unblock": archiveCommand({
    description: "Lifts a block. The archive is trusted again only if it was trusted before.",
    operands: ["PEER"],
    run: ({ peer }, io) => changePeer(io, "peer-unblock", peer),
  }),
  "peer set": archiveCommand({
    description:
      "Changes a peer. An empty value restores the default. With `self`, it sets the name and region of this archive.",
    operands: ["PEER"],
    options: {
      ...PEER_OPTIONS,
      "--address URL...": "Replaces its addresses.",
      "--suspend BOOLEAN": "A suspended peer stays trusted, but is not contacted.",
      ...OTHER_ARCHIVE_OPTIONS,
    },
    run: async ({ peer, ...options }, io) => {
      const all = await io.call("peer-list-all", {});
      const other = findOtherArchive(peer, all);
      if (other !== undefined) return setOtherArchive(io, other, options);
      const { replayUrl, requestsPerMinute } = options;
      refuseOptions({ replayUrl, requestsPerMinute }, "is only for archives that speak Memento or CDX");
      const { nodeId, suffix } = await peerOperand(io.call, peer, all);
      await io.call("peer-set", { nodeId, fields: givenFields(options) });
      return io.say(`peer ${nodeId} changed${suffix}`);
    },
  }),
  "peer remove": archiveCommand({
    hasPreview: true,
    description: "Removes a peer, with its name. A block stays.",
    operands: ["PEER"],
    run: ({ peer }, io) => changePeer(io, "peer-remove", peer),
  }),
  ...PEER_CHECK_COMMANDS,
  ...INVITATION_COMMANDS,
};

async function changePeer(io: ArchiveIo, name: keyof typeof CHANGES, peer: string): Promise<number> {
  const all = await io.call("peer-list-all", {});
  const other = findOtherArchive(peer, all);
  if (other !== undefined) return changeOtherArchive(io, name, other);
  const { nodeId, suffix } = await peerOperand(io.call, peer, all);
  await io.call(name, { nodeId });
  return io.say(`peer ${nodeId} ${CHANGES[name]}${suffix}`);
}

async function changeOtherArchive({ call, say }: ArchiveIo, name: keyof typeof CHANGES, id: string): Promise<number> {
  if (name !== "peer-remove") {
    throw badUsage(`${id} is never trusted and cannot call this archive: use peer set --suspend, or peer remove`);
  }
  await call("other-archive-remove", { id });
  return say(`peer ${id} removed`);
}

function nodeIdOf(text: string): string {
  const nodeId = parseHash(text);
  if (nodeId !== undefined) return nodeId;
  throw badUsage(
    `"${text}" is not a node id: expected 64 characters of 0-9 and a-f, as printed by archive-node identity`,
  );
}
