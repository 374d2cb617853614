/**
 * `archive-node identity [rotate|protect|recover|revoke] --data DIR`: prints, replaces or revokes the node's identity.
 */
import { EXIT_CODES } from "../contract/exit-codes.ts";
import { dataFolderOf } from "./data-folder.ts";
import type { Input } from "./declarations/all-commands.ts";
import { protectIdentityIn, recoverIdentityIn, revokeIdentityIn, rotateIdentityIn } from "./identity-folder.ts";
import { nodeIdIn } from "./stopped-node.ts";

export async function identity({ data }: Input<"identity">): Promise<number> {
  return report(await nodeIdIn(dataFolderOf(data)));
}

export async function rotate({ data }: Input<"identity rotate">): Promise<number> {
  const moved = await rotateIdentityIn(dataFolderOf(data));
  return report(
    moved.new,
    `${moved.old} is now ${moved.new}: peers switch to the new id at their next contact with this node`,
  );
}

export async function protect({ data, keyfile }: Input<"identity protect">): Promise<number> {
  const nodeId = await protectIdentityIn(dataFolderOf(data), keyfile);
  return report(nodeId, `protected: move ${keyfile} to a safe place away from this machine, and start the node`);
}

export async function recover({ data, keyfile, nodeId }: Input<"identity recover">): Promise<number> {
  const moved = await recoverIdentityIn(dataFolderOf(data), keyfile, nodeId);
  return report(
    moved.new,
    `${moved.old} is now ${moved.new}: peers that knew its recovery key switch to the new id and reject the old ` +
      "one",
  );
}

export async function revoke({ data }: Input<"identity revoke">): Promise<number> {
  const nodeId = await revokeIdentityIn(dataFolderOf(data));
  return report(nodeId, "revoked: start the node once more to notify its peers; they reject it from then on");
}

/** Prints the node id to stdout for scripts, and the explanation to stderr. */
function report(nodeId: string, explanation?: string): number {
  process.stdout.write(`${nodeId}\n`);
  if (explanation !== undefined) process.stderr.write(`${explanation}\n`);
  return EXIT_CODES.ok;
}
