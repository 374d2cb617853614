/**
 * Ends open invitations when the journal may have lost lines, because a backup or a promoted replica may lack the line that
 * used or revoked one. An invitation is valid only in the epoch that issued it. The epoch ends when its file is lost, and
 * with every promotion that may have lost lines.
 *
 * The file has a random value. After lossless promotions, it also has the first and the last term of the epoch.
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

/** Lets the epoch of the previous term continue in this one. Safe to repeat after a crash. */
export async function extendInvitationEpoch(dataDir: string, term: number): Promise<void> {
  const epoch = await epochIn(dataDir, term - 1);
  if (epoch !== undefined) await writeDurably(dataFiles(dataDir).invitationEpoch, `${epoch.join(" ")} ${term}\n`);
}
