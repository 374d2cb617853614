/** `archive-node peer invite`, `accept`, `invitations` and `revoke`. */
import { createInterface } from "node:readline/promises";
import { EXIT_CODES } from "../contract/exit-codes.ts";
import { isLoopbackUrl } from "../contract/federation-url.ts";
import { formatInvitation, type Invitation, invitationId, parseInvitation } from "../contract/invitation.ts";
import { shortId } from "../contract/peer-name.ts";
import { wholeSeconds } from "../contract/whole-seconds.ts";
import { readInvitation } from "../federation/invitations/errors.ts";
import type { InvitationRow } from "../federation/invitations/issued-invitations.ts";
import { commandOn, dataFolderOf } from "./data-folder.ts";
import type { Input } from "./declarations/all-commands.ts";
import { readInputText } from "./input-file.ts";
import { tableOf } from "./table.ts";

const COLUMNS: Readonly<Record<string, (row: InvitationRow) => string>> = {
  ID: (row) => row.id,
  STATE: (row) => row.state,
  CREATED: (row) => row.created_at,
  EXPIRES: (row) => row.expires_at,
  NAME: (row) => row.used_by?.name ?? (row.name || "-"),
  "USED BY": (row) => row.used_by?.node_id ?? "-",
};

const REACH = {
  none: "This archive has no address, so the invitation works only through a peer that relays for both archives.\n",
  loopback: "Only archives on this machine can use it. For others, start this one with --public-url or --advertise.\n",
};

/** Standard output has only the invitation, so that scripts can pass it on. */
export async function peerInvite({ data, name = "", expires = "", offer }: Input<"peer invite">): Promise<number> {
  const params = { name, expires, offers: [...offer] };
  const { text, id, expires_at, addresses, offers = [] } = await commandOn(dataFolderOf(data), "peer-invite", params);
  process.stdout.write(`${text}\n`);
  process.stderr.write(`Invitation ${id} can be used once, until ${expires_at}. Send it privately.\n`);
  for (const { name: collection } of offers.filter(({ dark }) => dark)) {
    process.stderr.write(`Whoever accepts it becomes a custodian of ${collection}, and can read all its files.\n`);
  }
  if (addresses.every(isLoopbackUrl)) process.stderr.write(addresses.length === 0 ? REACH.none : REACH.loopback);
  return EXIT_CODES.ok;
}

export async function peerAccept(input: Input<"peer accept">): Promise<number> {
  const { data, name = "", yes, dryRun } = input;
  // A shell splits an invitation that a mail program has wrapped.
  const operand = input.invitation.join(" ") || "-";
  const dataDir = dataFolderOf(data);
  const invitation = readInvitation(operand === "-" ? await readPasted() : operand);
  process.stdout.write(summaryOf(invitation));
  if (dryRun) return EXIT_CODES.ok;
  if (!yes && process.stdin.isTTY && !/^y/i.test(await ask("Accept it? [y/N] "))) {
    process.stderr.write("not accepted\n");
    return EXIT_CODES.damaged;
  }
  const accepted = await commandOn(dataDir, "peer-accept", { text: formatInvitation(invitation), name });
  const hint =
    input.mirror && invitation.offers?.length ? "" : "; to keep copies of its files, see archive-node mirror offers";
  process.stdout.write(
    accepted.connected
      ? `connected to ${accepted.name}${hint}\n`
      : `accepted; the first connection to ${accepted.name} is pending, see archive-node peer list\n`,
  );
  if (input.mirror) await mirrorOffered(dataDir, invitation);
  return EXIT_CODES.ok;
}

/** Only what the invitation names, because that is what the user has seen. */
async function mirrorOffered(dataDir: string, { node_id: peer, offers = [] }: Invitation): Promise<void> {
  if (offers.length === 0) process.stderr.write("the invitation offers no collections\n");
  for (const { name: collection } of offers) {
    // Asked for each one, because a new mirror may take the name that was suggested for the next.
    const listed = await commandOn(dataDir, "mirror-offers", { peer });
    const offer = listed.find((one) => one.owner === peer && one.collection === collection);
    const name = offer?.mirroredAs ?? offer?.suggestedName ?? collection;
    if (offer?.mirroredAs === undefined) await commandOn(dataDir, "mirror-add", { name, peer, collection });
    process.stdout.write(`${collection} is mirrored as ${name}\n`);
  }
}

export async function peerInvitations({ data, json }: Input<"peer invitations">): Promise<number> {
  const rows = await commandOn(dataFolderOf(data), "peer-invitations", {});
  process.stdout.write(json ? `${JSON.stringify(rows)}\n` : tableOf(rows, COLUMNS));
  return EXIT_CODES.ok;
}

export async function peerRevoke({ data, id }: Input<"peer revoke">): Promise<number> {
  const parsed = parseInvitation(id);
  const params = { id: "invitation" in parsed ? invitationId(parsed.invitation.secret) : id };
  const revoked = await commandOn(dataFolderOf(data), "peer-revoke", params);
  process.stdout.write(`invitation ${revoked.id} revoked\n`);
  return EXIT_CODES.ok;
}

function summaryOf(invitation: Invitation): string {
  const { name, node_id: nodeId, addresses, collections = [], more_collections: more, offers = [] } = invitation;
  const offered = offers.map((offer) => (offer.dark ? `${offer.name} (restricted: a dark copy)` : offer.name));
  const shown = addresses.map((address) => URL.parse(address)?.href ?? address);
  const lines = [
    `invited by:   ${name || shortId(nodeId)}`,
    `node id:      ${nodeId}`,
    `addresses:    ${shown.join(" ") || "none; it is reached through a peer that relays"}`,
    `valid until:  ${wholeSeconds(new Date(invitation.expires_at))}`,
    `it shares:    ${collections.join(", ") || "no collections"}${more === undefined ? "" : ` and ${more} more`}`,
    ...(offered.length === 0 ? [] : [`to mirror:    ${offered.join(", ")}`]),
    "Each archive can then search and copy the other's collections that are public or open to peers.",
  ];
  return `${lines.join("\n")}\n`;
}

/** In a terminal, it reads until the invitation is complete or a line is empty. */
async function readPasted(): Promise<string> {
  if (!process.stdin.isTTY) return readInputText("-");
  process.stderr.write("Paste the invitation:\n");
  let text = "";
  using lines = createInterface({ input: process.stdin, terminal: false });
  for await (const line of lines) {
    text += `${line}\n`;
    if (line.trim() === "" || "invitation" in parseInvitation(text)) break;
  }
  return text;
}

async function ask(question: string): Promise<string> {
  process.stderr.write(question);
  using lines = createInterface({ input: process.stdin, terminal: false });
  for await (const line of lines) return line.trim();
  return "";
}
