/** `kubectl archive invite`, `invitations` and `revoke`: short forms of the commands of `peer`. Also `group invite`. */
import { invitationId, parseInvitation } from "@archivestream/node/contract";
import { runCommand } from "./archive-command.ts";
import { type CommandLine, INVITATION_WORDS, nodeArguments } from "./arguments.ts";
import { type Cluster, UserError } from "./cluster.ts";

export function isAboutInvitations({ word, operands }: CommandLine): boolean {
  return INVITATION_WORDS.includes(word) || (word === "group" && operands[0] === "invite");
}

/** Standard output has only the invitation, so that it can be piped into a Secret. Every failure exits with 1. */
export async function invitationCommand(cluster: Cluster, line: CommandLine): Promise<number> {
  const { word, archive: name, rest, operands } = line;
  const args = nodeArguments({
    word,
    rest: word === "revoke" ? [idOf(line), ...rest.filter((arg) => !operands.includes(arg))] : rest,
  });
  const onOutput = (text: string): void => {
    process.stdout.write(text);
    const parsed = parseInvitation(text);
    if (!("invitation" in parsed) || !parsed.invitation.addresses.every(isInCluster)) return;
    process.stderr.write(
      `Its addresses work only in this cluster. For other archives, set spec.endpoint of ArchiveNode ${name} first.\n`,
    );
  };
  const archive = await cluster.get("archivenode", name);
  return runCommand(cluster, { archive, args, onOutput }).catch((error: unknown) => {
    throw error instanceof UserError ? Object.assign(error, { exitCode: 1 }) : error;
  });
}

/** The operand may be an invitation, whose secret must not reach the audit log of the API server. */
function idOf({ archive, operands }: CommandLine): string {
  const given = operands.join(" ");
  const parsed = parseInvitation(given);
  const id = "invitation" in parsed ? invitationId(parsed.invitation.secret) : given;
  if (!/^[\da-f]+$/i.test(id)) throw new UserError(`expected an ID from kubectl archive invitations ${archive}`);
  return id;
}

function isInCluster(address: string): boolean {
  return /^\w+:\/\/[^/]+\.svc(?:\.cluster\.local)?(?:[:/]|$)/.test(address);
}
