/** `archive-node peer invite`, `accept`, `invitations` and `revoke`. */

import { createInterface } from "node:readline/promises";
import { EXIT_CODES } from "../../contract/config/exit-codes.ts";
import { isLoopbackUrl } from "../../contract/identity/federation-url.ts";
import type { Invitation } from "../../contract/identity/invitation.ts";
import { shortId } from "../../contract/identity/peer-name.ts";
import { wholeSeconds } from "../../model/whole-seconds.ts";
import { type ArchiveIo, archiveCommand, listing } from "../archive-command.ts";
import { print, warn } from "../command-io.ts";
import type { Commands } from "../declaration.ts";
import { readInputText } from "../input-file.ts";
import { ask } from "../question.ts";
import { columnsOf } from "../table.ts";

/** Loaded on demand, because its schemas take longer to load than most `peer` commands take to run. */
const invitationFormat = () => import("../../contract/identity/invitation.ts");

const REACH = {
  none: "This archive has no address, so the invitation works only through a peer that relays for both archives.\n",
  loopback: "Only archives on this machine can use it. For others, start this one with --public-url or --advertise.\n",
};

const NAME = { "--name TEXT": "A local name for the other archive. Default: the name that it announces." } as const;

export const INVITATION_COMMANDS: Commands = {
  "peer invite": archiveCommand({
    description:
      "Prints an invitation for another archive. Whoever accepts it first becomes a trusted peer, so send it privately. Needs a running node.",
    options: {
      ...NAME,
      "--expires TIME": "How long it is valid, at most `90d`. Default: `7d`.",
      "--offer COLLECTION...":
        "Ask the invitee to mirror this collection. If it is private or hides captures, the invitee becomes a custodian, whose administrators can read its files.",
    },
    run: async ({ name = "", expires = "", offer }, { call, show }) => {
      const issued = await call("peer-invite", { name, expires, offers: offer });
      const { text, id, expires_at, addresses, offers = [] } = issued;
      return show(
        issued,
        text,
        `Invitation ${id} can be used once, until ${expires_at}. Send it privately.`,
        ...offers.map(
          ({ name, dark }) => dark && `Whoever accepts it becomes a custodian of ${name}, and can read all its files.`,
        ),
        addresses.every(isLoopbackUrl) && (addresses.length === 0 ? REACH.none : REACH.loopback),
      );
    },
  }),
  "peer accept": archiveCommand({
    description:
      "Accepts an invitation, so that both archives trust each other. Without `INVITATION` or with `-`, it reads standard input. It shows who invites, and asks first in a terminal. Needs a running node.",
    operands: ["[INVITATION...]"],
    options: {
      ...NAME,
      "--mirror": "Also mirror the collections that the invitation offers.",
      "--yes": "Do not ask.",
      "--dry-run": "Only show who invites.",
    },
    run: async (input, io) => {
      const { name = "", yes, dryRun } = input;
      // A shell splits an invitation that a mail program has wrapped.
      const operand = input.invitation.join(" ") || "-";
      const { formatInvitation } = await invitationFormat();
      const { readPeerInvitation } = await import("../../federation/invitations/errors.ts");
      const invitation = readPeerInvitation(operand === "-" ? await readPasted() : operand);
      const { secret: _secret, ...shown } = invitation;
      if (dryRun) return io.show(shown, summaryOf(invitation));
      await print(io.json ? io.stderr : io.stdout, summaryOf(invitation));
      if (!yes && process.stdin.isTTY && !/^y/i.test(await ask("Accept it? [y/N] "))) {
        warn("not accepted");
        return EXIT_CODES.damaged;
      }
      const accepted = await io.call("peer-accept", { text: formatInvitation(invitation), name });
      const hint =
        input.mirror && invitation.offers?.length
          ? ""
          : "; to keep copies of its files, see archive-node mirror offers";
      await io.show(
        accepted,
        accepted.connected
          ? `connected to ${accepted.name}${hint}`
          : `accepted; the first connection to ${accepted.name} is pending, see archive-node peer list`,
      );
      if (input.mirror) await mirrorOffered(io, invitation);
      return EXIT_CODES.ok;
    },
  }),
  "peer invitations": archiveCommand({
    description: "Lists the invitations of this archive, and who has used them.",
    run: listing("peer-invitations", {
      ...columnsOf("id", "state"),
      CREATED: "created_at",
      EXPIRES: "expires_at",
      NAME: (row) => row.used_by?.name ?? (row.name || "-"),
      "USED BY": (row) => row.used_by?.node_id,
    }),
  }),
  "peer revoke": archiveCommand({
    hasPreview: true,
    description:
      "Revokes an invitation that has not been used. `ID` is from `peer invitations`, or the invitation itself.",
    operands: ["ID"],
    run: async ({ id }, { call, say }) => {
      const { invitationId, parseInvitation } = await invitationFormat();
      const parsed = parseInvitation(id);
      const params = { id: "invitation" in parsed ? invitationId(parsed.invitation.secret) : id };
      const revoked = await call("peer-revoke", params);
      return say(`invitation ${revoked.id} revoked`);
    },
  }),
};

/** Only what the invitation names, because that is what the user has seen. */
async function mirrorOffered(
  { call, stdout, stderr, json }: ArchiveIo,
  { node_id: peer, offers = [] }: Invitation,
): Promise<void> {
  if (offers.length === 0) warn("the invitation offers no collections");
  for (const { name: collection } of offers) {
    // Asked for each one, because a new mirror may take the name that was suggested for the next.
    const listed = await call("mirror-offers", { peer });
    const offer = listed.find((one) => one.owner === peer && one.collection === collection);
    const name = offer?.mirroredAs ?? offer?.suggestedName ?? collection;
    if (offer?.mirroredAs === undefined) await call("mirror-add", { name, peer, collection });
    await print(json ? stderr : stdout, `${collection} is mirrored as ${name}\n`);
  }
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
export async function readPasted(): Promise<string> {
  const { parseInvitation } = await invitationFormat();
  if (!process.stdin.isTTY) return readInputText("-");
  warn("Paste the invitation:");
  let text = "";
  using lines = createInterface({ input: process.stdin, terminal: false });
  for await (const line of lines) {
    text += `${line}\n`;
    if (line.trim() === "" || "invitation" in parseInvitation(text)) break;
  }
  return text;
}
