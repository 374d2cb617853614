/** What the administrator of an owner does about the collections that it has closed after going back in time. */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import type { Consortium } from "./consortium.ts";
import type { Member } from "./member.ts";
import { MOVER } from "./move-model.ts";

/** The version that the owner waits for, and a holder that has it and talks to the owner. */
async function awaitedRecord({ members, model }: Consortium, owner: number, collection: string) {
  const journal = await readFile(join((members[owner] as Member).dataDir, "journal.ndjson"), "utf8");
  const line = journal.split("\n").findLast((one) => one.includes(`"collection-lost-record","key":"${collection}"`));
  const awaited = /"version":(\d+),"isSettled":false/.exec(line ?? "")?.[1];
  if (awaited === undefined) return undefined;
  const version = Number(awaited);
  for (const holder of members.filter((_member, at) => model.arePeers(owner, at))) {
    const mirrors = await sendNodeCommand(holder.dataDir, "mirror-list", {});
    const isApplied = mirrors.some(({ status }) => status.collection === collection && status.version === version);
    // A restore brings back the version of a later record, but not the signed record.
    const signed = `\\"version\\":${version}`;
    if (isApplied && (await readFile(join(holder.dataDir, "journal.ndjson"), "utf8")).includes(signed))
      return { version, holder };
  }
  return { version };
}

async function reopen(consortium: Consortium, owner: number, name: string): Promise<void> {
  if (owner === MOVER) consortium.moves.reopen(name);
  await sendNodeCommand(consortium.member(owner).dataDir, "collection-reopen", { name });
}

/**
 * A restored owner waits for its holders. Its administrator goes on only if they block it, or have lost the record too,
 * and asks for a record only if a former key has signed it.
 */
export async function closedCollections(consortium: Consortium, owner: number): Promise<readonly string[]> {
  const { members, model } = consortium;
  const { dataDir, rotatedMs } = members[owner] as Member;
  const closed = (await sendNodeCommand(dataDir, "collection-restores", {})).filter(({ isClosed }) => isClosed);
  for (const { collection: name, problem = "" } of closed) {
    const isNamed = ({ nodeIds }: Member) => [...nodeIds].some((id) => problem.includes(id.slice(0, 8)));
    const awaited = members.flatMap((member, at) => (isNamed(member) ? at : []));
    const isBlocked = awaited.length > 0 && awaited.every((at) => model.of(at).blocked.has(owner));
    const lost = await awaitedRecord(consortium, owner, name);
    if (lost === undefined ? isBlocked : lost.holder === undefined) await reopen(consortium, owner, name);
    else if (lost?.holder !== undefined && lost.version < rotatedMs)
      await sendNodeCommand(dataDir, "collection-restore", { address: `https://127.0.0.1:${lost.holder.port}` });
  }
  return closed.map((status) => `archive ${owner} keeps a collection closed: ${JSON.stringify(status)}`);
}
