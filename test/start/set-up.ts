/**
 * Sets up the sample archives as their administrators would, so that everything can be changed in the browser. Each step can be
 * repeated after an interruption.
 */
import { COLLECTIONS, DATES } from "../samples/sites.mjs";
import { sampleWarcFiles } from "../samples/warc-files.mjs";
import { waitUntil } from "../testkit/wait-until.ts";
import { type Archive, command, post } from "./archive-process.ts";
import { QUERY } from "./archives.ts";

const WAIT = { deadlineMs: 180_000, everyMs: 250 };
const INTRODUCTION = `This is one of three connected sample archives. Search for “${QUERY}” to find pages in all of them.`;

export function search(archive: Archive, scope: "local" | "federation" = "federation") {
  return command(archive, "search", { q: QUERY, scope, limit: 100, offset: 0, collapse: "none" });
}

/** @returns the number of sites that the archive lists, once the pages are searchable */
export async function fill(archive: Archive): Promise<number> {
  const { collection, accentColor } = archive;
  const { title, text, sites } = COLLECTIONS[collection];
  await command(archive, "appearance-set", {
    fields: { name: archive.title, introduction: INTRODUCTION, accentColor },
  });
  await post(
    archive,
    "/collection",
    new URLSearchParams({ name: collection, access: "Public", title, text, featured: "on" }),
  );
  for (const { name, bytes } of sampleWarcFiles(collection))
    await post(archive, `/api/v1/collections/${collection}/warcs?filename=${name}`, bytes);
  for (const site of sites) {
    const note = { title: site.title, description: site.description };
    await command(archive, "site-set", { collection, host: site.host, note });
  }
  const isSearchable = async () => {
    const { total, indexing = [] } = await search(archive, "local");
    return total > 0 && indexing.length === 0;
  };
  await waitUntil(`${archive.title} to index its files`, isSearchable, WAIT);
  return (await command(archive, "site-list", { collection, offset: 0, limit: 100 })).sites.length;
}

async function peerOf(archive: Archive, { nodeId }: Archive) {
  const peers = await command(archive, "peer-list", {});
  return peers.find(
    ({ node_id, origin, admission }) => node_id === nodeId && origin === "authored" && admission === "approved",
  );
}

export async function connect(inviter: Archive, invitee: Archive): Promise<void> {
  if ((await peerOf(inviter, invitee)) && (await peerOf(invitee, inviter))) return;
  const { text } = await command(inviter, "peer-invite", {});
  await command(invitee, "peer-accept", { text });
}

export async function findsAllCollections(archive: Archive): Promise<void> {
  const isComplete = async () => {
    const { hits } = await search(archive);
    return Object.keys(COLLECTIONS).every((name) => hits.some(({ collection }) => collection === name));
  };
  await waitUntil(`${archive.title} to find the pages of its peers`, isComplete, WAIT);
}

/** Two archives cannot find each other if both have other ports than at the last start. */
export async function updateAddresses(archives: readonly Archive[]): Promise<void> {
  for (const archive of archives)
    for (const other of archives) {
      const peer = await peerOf(archive, other);
      if (peer === undefined || URL.parse(peer.endpoint ?? "")?.port === new URL(other.peerUrl).port) continue;
      await command(archive, "peer-set", { nodeId: other.nodeId, fields: { address: other.peerUrl } });
    }
}

/** Resolves when the holder has stored every file. */
export async function mirror({ collection, nodeId }: Archive, holder: Archive): Promise<void> {
  const current = async () =>
    (await command(holder, "mirror-list", {})).find(({ status }) => status.name === collection)?.status;
  if ((await current()) === undefined)
    await command(holder, "mirror-add", { name: collection, peer: nodeId, collection });
  await waitUntil(
    `${holder.title} to copy "${collection}"`,
    async () => ((await current())?.files ?? 0) >= DATES.length,
    WAIT,
  );
}
