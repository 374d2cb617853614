/** The names of the FederationPeers that the operator creates. Pure. */
import { createHash } from "node:crypto";
import type { ArchiveNode } from "@archivestream/crds";
import { documentDigest } from "@archivestream/kube-runtime/client/digest.ts";

/** 24 characters of base32 are 120 bits: finding two keys with the same name is infeasible. */
const NAME_LENGTH = 24;
const BASE32 = "abcdefghijklmnopqrstuvwxyz234567";
const BITS_PER_CHARACTER = 5n;

/** Name of the object for a node id. */
export function discoveredName(nodeID: string): string {
  const digest = createHash("sha256")
    .update(nodeID)
    .digest()
    .subarray(0, (NAME_LENGTH * 5) / 8);
  const bits = BigInt(`0x${digest.toString("hex")}`);
  const characters = Array.from({ length: NAME_LENGTH }, (_, index) => {
    const shift = BITS_PER_CHARACTER * BigInt(NAME_LENGTH - 1 - index);
    return BASE32[Number((bits >> shift) & 31n)];
  });
  return `gp-${characters.join("")}`;
}

const SUFFIX_CHARS = 10;
const INVITED_NAME = new RegExp(`^(.+)-invited-[0-9a-f]{${SUFFIX_CHARS}}$`);

export function invitedName({ metadata }: ArchiveNode, nodeID: string): string {
  return `${metadata.name}-invited-${documentDigest([metadata.uid, nodeID]).slice(-SUFFIX_CHARS)}`;
}

/** Whether the operator could have given this name to that peer of an ArchiveNode with the same name. */
export function isGeneratedName({ metadata }: ArchiveNode, nodeID: string, name: string): boolean {
  return INVITED_NAME.exec(name)?.[1] === metadata.name || name === discoveredName(nodeID);
}
