/** Records which primary a replica follows. After a promotion by hand, nothing else names the former primary. */
import type { PrimaryAssignment } from "../../contract/admin/primary-assignment.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import { readIfExists, writeDurably } from "../../platform/files/durable-file.ts";

export type FollowedPrimary = Pick<PrimaryAssignment, "name" | "url">;

export async function noteFollowed(dataDir: string, { name, url }: FollowedPrimary): Promise<void> {
  const { followedPrimary } = dataFiles(dataDir);
  const text = JSON.stringify({ name, url });
  if ((await readIfExists(followedPrimary)) !== text) await writeDurably(followedPrimary, text);
}

/** @returns `undefined` if this member has never been a replica */
export async function lastFollowed(dataDir: string): Promise<FollowedPrimary | undefined> {
  const text = await readIfExists(dataFiles(dataDir).followedPrimary);
  return text === undefined ? undefined : (JSON.parse(text) as FollowedPrimary);
}
