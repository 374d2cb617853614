/**
 * Cancels unused invitations when the journal may have lost lines. A restored backup or a promoted replica may lack the line
 * that used or revoked an invitation, which would make it valid again. So an invitation is valid only in the period in which it
 * was issued, its epoch. An epoch ends when the file `invitation-epoch` is lost, and with every promotion that may have lost
 * lines.
 *
 * The file holds a random value. After promotions that lost nothing, it also holds the first and the last term of the epoch. A
 * term is the number of a primary's time in office, and rises with each promotion.
 */
import { dataFiles } from "../../platform/config/data-files.ts";
import { readIfExists, writeDurably } from "../../platform/files/durable-file.ts";

async function epochIn(dataDir: string, term: number): Promise<readonly [string, number] | undefined> {
  const [random, first, last] = (await readIfExists(dataFiles(dataDir).invitationEpoch))?.trim().split(" ") ?? [];
  return random === undefined
    ? undefined
    : [random, Number(first) <= term && term <= Number(last) ? Number(first) : term];
}

export async function readInvitationEpoch(dataDir: string, term: number): Promise<string | undefined> {
  return (await epochIn(dataDir, term))?.join("/");
}

/**
 * Keeps unused invitations valid after a promotion that lost no journal lines, by extending their period of validity (the
 * epoch) to the new primary. Safe to repeat after a crash.
 *
 * @param term - the number of the new primary's time in office, which rises with each promotion
 */
export async function extendInvitationEpoch(dataDir: string, term: number): Promise<void> {
  const epoch = await epochIn(dataDir, term - 1);
  if (epoch !== undefined) await writeDurably(dataFiles(dataDir).invitationEpoch, `${epoch.join(" ")} ${term}\n`);
}
