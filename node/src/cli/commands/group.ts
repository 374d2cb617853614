/** `archive-node group`: archives that keep each other's collections. */
import { setTimeout as delay } from "node:timers/promises";
import { EXIT_CODES } from "../../contract/config/exit-codes.ts";
import { shortId } from "../../contract/identity/peer-name.ts";
import { parseDurationMs } from "../../contract/input/duration-input.ts";
import { parseBytes } from "../../contract/input/size-input.ts";
import type { GroupView } from "../../contract/reports/group-view.ts";
import { GROUP_CONSENTS, type GroupSetting } from "../../contract/settings/groups.ts";
import type { Call } from "../../features/operations.ts";
import { findPeer } from "../../federation/names/find-peer.ts";
import { badUsage } from "../../platform/config/errors.ts";
import { type ArchiveIo, archiveCommand, changing, listing } from "../archive-command.ts";
import { print, redrawLine, warn } from "../command-io.ts";
import type { Commands } from "../declaration.ts";
import { readInputText } from "../input-file.ts";
import { given, oneOf } from "../option-values.ts";
import { printable } from "../printable.ts";
import { ask } from "../question.ts";
import { GROUP_COLUMNS, groupText, leavingText, whatIfText } from "./group-tables.ts";
import { readPasted } from "./invitation.ts";
import { warnOfLostSites } from "./preview-warnings.ts";

const SPACE = "The space that this archive offers to the other members, such as `500Gi` or `2TB`.";
const CHOICES = {
  "--site TEXT": "This archive's institution or location. Copies go to different ones where possible.",
  "--show HOW":
    "How the public collections that this archive keeps for others appear on its site: `Unlisted` (default), `Listed` or `Hidden`.",
  "--full-text BOOLEAN":
    "`off`: do not index the text of the copies that this archive keeps for others, except that of divided collections.",
  "--approve-all BOOLEAN": "`true`: approve every present or future member on which you have not decided.",
  "--consent KIND...":
    "Accept these changes by owners in advance: `deletions`, `fewerCopies`, `opening`, `handovers`, or `none`.",
} as const;
const GRACE = {
  "--grace TIME":
    "How long a member may be away until its copies are replaced. The coordinator sets it; at another member, it is the shortest period that the member accepts, initially the one with which it joined. Default: `7d`.",
} as const;
const REMOVE = {
  "--remove":
    "Also remove the lost member once its collections here have a new owner. If this archive is not the coordinator, this confirms the removal in advance.",
} as const;
const POLL_MS = 1_000;

export const COMMANDS: Commands = {
  "group create": archiveCommand({
    description:
      "Founds a group, with this archive as its coordinator. Needs a running node, like all `group` commands.",
    operands: ["NAME"],
    options: { "--space SIZE": { required: SPACE }, ...CHOICES, ...GRACE },
    run: async ({ name, space, ...choices }, { call, show }) => {
      const group = await call("group-create", { name, space: bytesOf(space), ...choicesOf(choices) });
      return show(group, `group ${name} founded; to add a member, run archive-node group invite ${name}`);
    },
  }),
  "group invite": archiveCommand({
    description:
      "Prints an invitation to a group. Whoever uses it first becomes a member that this archive has approved, so send it privately.",
    operands: ["NAME"],
    options: {
      "--note TEXT": "Whom it is for.",
      "--expires TIME": "How long it is valid, at most `90d`. Default: `7d`.",
    },
    run: async ({ name, ...options }, { call, show }) => {
      const invitation = await call("group-invite", { name, ...given(options) });
      await show(invitation, invitation.text);
      warn(`It can be used once, until ${invitation.expiresAt}, with archive-node group join. Send it privately.`);
      return EXIT_CODES.ok;
    },
  }),
  "group join": archiveCommand({
    description:
      "Joins a group, and approves its present members. Without `INVITATION` or with `-`, it reads standard input. It lists the members, and asks first in a terminal.",
    operands: ["[INVITATION...]"],
    options: {
      "--space SIZE": { required: SPACE },
      "--file FILE": "Read the invitation from this file.",
      "--name NAME": "The name of the group at this archive. Default: the founder's name for it.",
      "--without MEMBER...":
        "Do not approve this member: its name or node id. One that you have added as a partner always counts as approved.",
      ...CHOICES,
      "--yes": "Do not ask.",
      "--dry-run": "Only list the members.",
    },
    run: async ({ invitation: words, file, name, space, without, yes, dryRun, ...choices }, io) => {
      const fields = { space: bytesOf(space), ...given({ name }), ...choicesOf(choices) };
      const invitation = await invitationOf(words, file);
      const isAsking = !yes && process.stdin.isTTY;
      let approve: readonly string[] | undefined;
      if (dryRun || isAsking || without.length > 0) {
        const invited = await io.call("group-inspect", { invitation });
        const left = without.map((typed) => memberAmong(invited.members, typed));
        approve = invited.members.map(({ nodeId }) => nodeId).filter((nodeId) => !left.includes(nodeId));
        const lines = invited.members.map(
          (one) => `  ${one.nodeId}  ${one.name}${left.includes(one.nodeId) ? " (not approved)" : ""}\n`,
        );
        const summary = `members of ${invited.suggestedName}:\n${lines.join("")}Approved members become trusted peers, and may keep your restricted collections.\n`;
        if (dryRun) return io.show(invited, summary);
        await print(io.stderr, summary);
        if (isAsking && !/^y/i.test(await ask("Join? [y/N] "))) {
          warn("not joined");
          return EXIT_CODES.damaged;
        }
      }
      const group = await io.call("group-join", { invitation, ...fields, ...given({ approve }) });
      const next = `to have a collection kept, run archive-node collection set NAME --group ${group.name} --min-copies 3`;
      const pending = `group ${group.name}: ${group.message ?? group.state}; see archive-node group show ${group.name}`;
      return io.show(group, group.state === "Member" ? `joined ${group.name}; ${next}` : pending);
    },
  }),
  "group list": archiveCommand({
    description: "Lists the groups of this archive.",
    run: listing("group-list", GROUP_COLUMNS),
  }),
  "group show": archiveCommand({
    description: "Prints the members of a group, their space, and who keeps which collection.",
    operands: ["NAME"],
    run: async ({ name }, { call, show }) => {
      const group = await call("group-show", { name });
      return show(group, groupText(group));
    },
  }),
  "group what-if": archiveCommand({
    description: "Estimates what would happen if a member disappeared. `MEMBER` is a name, a node id or `self`.",
    operands: ["NAME", "MEMBER"],
    run: async ({ name, member }, { call, show }) => {
      const group = await call("group-show", { name });
      const result = await call("group-what-if", { name, member: memberAmong(group.members, member) });
      return show(result, whatIfText(result, group));
    },
  }),
  "group set": archiveCommand({
    description: "Changes the given settings of this archive for a group.",
    operands: ["NAME"],
    options: { "--space SIZE": SPACE, ...CHOICES, ...GRACE },
    run: async ({ name, space, ...choices }, { call, show }) => {
      const change = given({ space: space === undefined ? undefined : bytesOf(space), site: choices.site });
      return show(await call("group-set", { name, ...choicesOf(choices), ...change }), `group ${name} changed`);
    },
  }),
  "group approve": archiveCommand({
    description: "Approves a member. It becomes a trusted peer, and may keep this archive's restricted collections.",
    operands: ["NAME", "MEMBER"],
    run: ofMember("group-approve", (member) => `${member} is approved`),
  }),
  "group unapprove": archiveCommand({
    hasPreview: true,
    description:
      "Withdraws the approval of a member, unless you have added it as a partner. The member keeps the files that it has.",
    operands: ["NAME", "MEMBER"],
    run: ofMember("group-unapprove", (member) => `the approval of ${member} is withdrawn`),
  }),
  "group remove-member": archiveCommand({
    hasPreview: true,
    description: "Removes a member, if this archive is the coordinator. At other members, it confirms the removal.",
    operands: ["NAME", "MEMBER"],
    run: ofMember("group-remove-member", (member) => `${member} is removed`),
  }),
  "group coordinator": archiveCommand({
    description:
      "Hands the role of coordinator to a member. If the coordinator is lost, one member names `self`, and each of the others names that member.",
    operands: ["NAME", "MEMBER"],
    run: ofMember("group-coordinator", (member) => `${member} is named as the coordinator`),
  }),
  "group free": archiveCommand({
    hasPreview: true,
    description: "Deletes a copy that the group no longer needs. `MIRROR` is from `group show`.",
    operands: ["NAME", "MIRROR"],
    run: changing("group-free", ({ mirror }) => `the copy ${mirror} is deleted`),
  }),
  "group accept": archiveCommand({
    description: "Accepts a collection that its owner hands to this archive. `MIRROR` is from `group show`.",
    operands: ["NAME", "MIRROR"],
    options: { "--as NAME": "Its name here. Default: the owner's name for it if that is free, or else the mirror's." },
    run: async ({ name, mirror, as }, { call, show }) => {
      const accepted = await call("group-accept", { name, mirror, ...given({ as }) });
      return show(accepted, `accepted; it becomes the collection ${accepted.collection} once all its files are here`);
    },
  }),
  "group adopt": archiveCommand({
    hasPreview: true,
    description:
      "Makes this archive the owner of a lost member's collections, also after its removal. They stay in the group.",
    operands: ["NAME", "MEMBER"],
    options: REMOVE,
    run: async ({ name, member, remove }, { call, show }) => {
      const group = await call("group-show", { name });
      const adopted = await call("group-adopt", { name, member: ownerAmong(group, member), remove });
      const next = `each other holder confirms that with archive-node group confirm-adoption; see archive-node group show ${name}`;
      return show(adopted, `adopting ${adopted.collections.join(", ")}; ${next}`);
    },
  }),
  "group confirm-adoption": archiveCommand({
    hasPreview: true,
    description:
      "Accepts the adopter of a lost member's collections as their owner. If `MEMBER` is `self`, the collections that were adopted from this archive become mirrors here.",
    operands: ["NAME", "MEMBER"],
    options: { "--by MEMBER": "The adopter. Needed if several members have adopted.", ...REMOVE },
    run: async ({ name, member, by, remove }, { call, show }) => {
      const group = await call("group-show", { name });
      const adopter = by === undefined ? undefined : memberAmong(group.members, by);
      const choice = { member: ownerAmong(group, member), ...given({ adopter }) };
      const confirmed = await call("group-confirm-adoption", { name, ...choice, remove });
      return show(confirmed, `the adoption of ${confirmed.collections.join(", ")} is confirmed`);
    },
  }),
  "group leave": archiveCommand({
    hasPreview: true,
    description:
      "Leaves a group, and waits until the copies that this archive keeps are verified elsewhere. Ctrl-C ends only the waiting. By default its own collections stay with their holders.",
    operands: ["NAME"],
    options: {
      "--withdraw": "Release the holders of this archive's collections. Each decides when to delete its files.",
      "--hand-over MEMBER":
        "Offer this archive's collections in the group to this member, and wait until it owns them.",
      "--delete-copies": "Delete the copies that it kept for others, once they are verified elsewhere.",
      "--detach": "Do not wait.",
    },
    run: async ({ name, withdraw, handOver, deleteCopies, detach }, io) => {
      if (withdraw && handOver !== undefined) throw badUsage("give either --withdraw or --hand-over");
      const to = handOver === undefined ? undefined : await memberOf(io.call, name, handOver);
      const collections = to === undefined ? (withdraw ? "Withdraw" : "Keep") : "HandOver";
      if (to !== undefined) await warnOfLostSites(io.call, "group-leave", { name, collections, to });
      const group = await io.call("group-leave", {
        name,
        collections,
        ...given({ to }),
        ...(deleteCopies && { deleteCopies }),
      });
      return detach ? io.show(group, `leaving ${name}; see archive-node group show ${name}`) : untilLeft(name, io);
    },
  }),
  "group stay": archiveCommand({
    description: "Stops leaving a group.",
    operands: ["NAME"],
    run: changing("group-stay", ({ name }) => `this archive stays in ${name}`),
  }),
  "group remove": archiveCommand({
    hasPreview: true,
    description:
      "Removes a group from this archive at once, without waiting for its copies to be replaced. All files stay.",
    operands: ["NAME"],
    run: changing("group-remove", ({ name }) => `group ${name} removed`),
  }),
};

export function bytesOf(typed: string): number {
  const bytes = parseBytes(typed);
  if (bytes === undefined || !Number.isSafeInteger(bytes)) throw badUsage("--space is a size, such as 500Gi or 2TB");
  return bytes;
}

interface TypedChoices {
  readonly site: string | undefined;
  readonly show: string | undefined;
  readonly fullText: string | undefined;
  readonly approveAll: string | undefined;
  readonly consent: readonly string[];
  readonly grace?: string | undefined;
}

function choicesOf({
  site,
  show,
  fullText,
  approveAll,
  consent,
  grace,
}: TypedChoices): Partial<Omit<GroupSetting, "name" | "space">> {
  const graceMs = grace === undefined ? undefined : parseDurationMs(grace);
  if (grace !== undefined && !graceMs) throw badUsage("--grace is a duration, such as 7d");
  const kinds = consent
    .flatMap((typed) => typed.split(","))
    .map((typed) => oneOf("--consent", [...GROUP_CONSENTS, "none"], typed));
  return given({
    site: site || undefined,
    show: show === undefined ? undefined : oneOf("--show", ["Unlisted", "Listed", "Hidden"], show),
    fullText: fullText === undefined ? undefined : fullText !== "false",
    approveAll: approveAll === undefined ? undefined : approveAll === "true",
    consent:
      kinds.length === 0
        ? undefined
        : Object.fromEntries(kinds.flatMap((kind) => (kind === "none" ? [] : [[kind, true]]))),
    graceSeconds: graceMs && Math.ceil(graceMs / 1_000),
  });
}

async function invitationOf(words: readonly string[], file: string | undefined): Promise<string> {
  if (file !== undefined && words.length > 0) throw badUsage("give either INVITATION or --file");
  if (file !== undefined) return readInputText(file);
  // A shell splits an invitation that a mail program has wrapped.
  const operand = words.join(" ") || "-";
  return operand === "-" ? readPasted() : operand;
}

function memberAmong(members: readonly { nodeId: string; name: string; isSelf?: boolean }[], typed: string): string {
  const rows = members.map(
    ({ nodeId, name }) => ({ node_id: nodeId, display_name: name, endpoint: null, origin: "discovered" }) as const,
  );
  // The name of an unapproved member is shown with the start of its node id. Both forms name any member.
  const plain = rows.map((row) => ({
    ...row,
    display_name: row.display_name.replace(` (${row.node_id.slice(0, 8)})`, ""),
  }));
  const withId = plain.map((row) => ({ ...row, display_name: `${row.display_name} (${row.node_id.slice(0, 8)})` }));
  const found =
    typed === "self"
      ? members.find(({ isSelf }) => isSelf)?.nodeId
      : (findPeer(typed, withId) ?? findPeer(typed, rows) ?? findPeer(typed, plain));
  if (found !== undefined && members.some(({ nodeId }) => nodeId === found)) return found;
  const names = members.map(({ nodeId, name }) => name || shortId(nodeId));
  throw badUsage(`"${typed}" is not a member of the group, which has: ${names.join(", ")}`);
}

/** A lost owner may have been removed, and an archive that was restored without its key has the same name. */
function ownerAmong({ members, lostMembers = [] }: GroupView, typed: string): string {
  const others = members.filter(
    (one) => !lostMembers.some(({ nodeId, name }) => nodeId === one.nodeId || name === one.name),
  );
  return memberAmong(typed === "self" ? members : [...lostMembers, ...others], typed);
}

export async function memberOf(call: Call, name: string, typed: string): Promise<string> {
  return memberAmong((await call("group-show", { name })).members, typed);
}

function ofMember(
  operation: "group-approve" | "group-unapprove" | "group-remove-member" | "group-coordinator",
  messageOf: (member: string) => string,
) {
  return async ({ name, member }: { readonly name: string; readonly member: string }, { call, say }: ArchiveIo) => {
    const { members } = await call("group-show", { name });
    const nodeId = memberAmong(members, member);
    await call(operation, { name, member: nodeId });
    const shown = members.find((one) => one.nodeId === nodeId)?.name ?? member;
    return say(messageOf(member === "self" ? "this archive" : printable(shown)));
  };
}

/** A terminal gets one line that is redrawn, and a log gets a line for each change. */
async function untilLeft(name: string, io: ArchiveIo): Promise<number> {
  const { call, stderr } = io;
  let reason: string | undefined;
  for (let shown = ""; ; await delay(POLL_MS)) {
    const group = await call("group-show", { name });
    if (group.state !== "Leaving") return showDeparture(group, io);
    if (group.message !== undefined && group.message !== reason) {
      redrawLine(stderr, "");
      await print(stderr, `${group.message}\n`);
    }
    reason = group.message;
    const progress = leavingText(group);
    if (stderr.isTTY === true) redrawLine(stderr, progress);
    else if (progress !== shown) await print(stderr, `${progress}\n`);
    shown = progress;
  }
}

async function showDeparture(group: GroupView, { show, stderr }: ArchiveIo): Promise<number> {
  const { name, state, message } = group;
  redrawLine(stderr, "");
  if (state === "Left")
    return show(group, `this archive has left ${name}${message === undefined ? "" : `; ${message}`}`);
  await show(group, `this archive has not left ${name}: ${message ?? `its state is ${state}`}`);
  return EXIT_CODES.damaged;
}
