/**
 * Sets up the sample archives as their administrators would, so that everything can be changed in the browser. Each step can be
 * repeated after an interruption.
 */

import { writeFile } from "node:fs/promises";
import { COLLECTIONS, DATES } from "../samples/sites.mjs";
import { sampleWarcFiles } from "../samples/warc-files.mjs";
import { type Archive, accessToken, command, post } from "./archive-process.ts";
import { GROUP, QUERY } from "./archives.ts";
import { poll } from "./poll.ts";

const WAIT = { deadlineMs: 180_000, everyMs: 250 };
const SPACE_BYTES = 100 * 2 ** 20;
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
  await poll(`${archive.title} to index its files`, isSearchable, WAIT);
  return (await command(archive, "site-list", { collection, offset: 0, limit: 100 })).sites.length;
}

/** An archive whose collections have copies asks for this, because only its key can get them back. */
export async function exportKey(archive: Archive): Promise<void> {
  const passphrase = await accessToken(archive);
  const exported = await post(archive, "/identity", new URLSearchParams({ passphrase, repeated: passphrase }));
  await writeFile(`${archive.dataDir}-identity.pem`, exported, { mode: 0o600 });
}

async function groupAt(archive: Archive) {
  return (await command(archive, "group-list", {})).find(({ name }) => name === GROUP);
}

export async function formGroup(founder: Archive, others: readonly Archive[]): Promise<void> {
  await command(founder, "group-create", { name: GROUP, space: SPACE_BYTES });
  for (const archive of others) {
    if ((await groupAt(archive)) !== undefined) continue;
    const { text: invitation } = await command(founder, "group-invite", { name: GROUP });
    await command(archive, "group-join", { invitation, space: SPACE_BYTES, approveAll: true });
  }
}

/** The name of a copy ends with the id of its owner. */
export const collectionsIn = (hits: readonly { readonly collection: string }[]): ReadonlySet<string> =>
  new Set(hits.map(({ collection }) => collection.replace(/-[0-9a-f]{8}$/, "")));

export async function findsAllCollections(archive: Archive): Promise<void> {
  const isComplete = async () => {
    const found = collectionsIn((await search(archive)).hits);
    return Object.keys(COLLECTIONS).every((name) => found.has(name));
  };
  await poll(`${archive.title} to find the pages of its peers`, isComplete, WAIT);
}

/** Members cannot find the founder if all have other ports than at the last start. It passes their new addresses on. */
export async function updateAddress(archive: Archive, { nodeId, peerUrl }: Archive): Promise<void> {
  const settings = (await groupAt(archive))?.settings;
  if (settings?.joins?.nodeID !== nodeId) return;
  if (settings.joins.endpoints?.some((url) => URL.parse(url)?.port === new URL(peerUrl).port)) return;
  await command(archive, "group-save", { ...settings, joins: { ...settings.joins, endpoints: [peerUrl] } });
}

/** Resolves when the holders that the group chooses have stored every file. */
export async function keepCopies(owner: Archive, all: readonly Archive[]): Promise<void> {
  const { collection: name, copies, nodeId } = owner;
  await command(owner, "collection-set", { name, fields: { group: GROUP, minCopies: String(copies) } });
  const hasCopy = async (holder: Archive) =>
    (await command(holder, "mirror-list", {})).some(
      ({ status }) => status.name === `${name}-${nodeId.slice(0, 8)}` && status.files >= DATES.length,
    );
  const isKept = async () => (await Promise.all(all.map(hasCopy))).filter(Boolean).length >= copies - 1;
  await poll(`the group to copy "${name}"`, isKept, WAIT);
}
