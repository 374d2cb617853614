/** The content of the collection, and what a visitor and each role get of it. */
import { getFrom } from "../../testkit/clients/get-from-node.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import type { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";

/** Every restriction covers the first page of this file. */
export const RESTRICTED = sampleFile({ name: "ann", pages: 2 });
export const KEPT = sampleFile({ name: "bob", pages: 1 });
export const [PAGE = ""] = RESTRICTED.urls;
export const [KEPT_PAGE = ""] = KEPT.urls;

const SEARCH = `/api/v1/search?q=${RESTRICTED.word}&scope=local&collapse=none&timeout_ms=10000`;

/** Replay, CDX, the download of the file, and the search. */
export const pathsToPage = (collection: string): readonly string[] => [
  `/${collection}/2030id_/${PAGE}`,
  `/${collection}/cdx?url=${PAGE}`,
  `/api/v1/collections/${collection}/warcs/${RESTRICTED.sha256}/content`,
  SEARCH,
];

/** A redirect to the time of a capture counts, and an empty list does not. */
export async function isServed({ node }: MirrorArchive, path: string, token?: string): Promise<boolean> {
  const { status, body } = await getFrom(node, path, token === undefined ? {} : { authorization: `Bearer ${token}` });
  if (path === SEARCH) return body.includes(PAGE);
  return status === 200 ? body !== "" : status < 400;
}

export async function servedPaths(archive: MirrorArchive, collection: string): Promise<readonly string[]> {
  const served: string[] = [];
  for (const path of pathsToPage(collection)) if (await isServed(archive, path)) served.push(path);
  return served;
}

let tokens = 0;

/** In all collections that a role can list. @param downloaders - the roles that may download the whole file */
export async function servedToRoles(
  archive: MirrorArchive,
  downloaders: readonly string[],
): Promise<readonly string[]> {
  const served: string[] = [];
  for (const role of ["reader", "contributor", "administrator"] as const) {
    const token = await archive.place.ask("token-create", { name: `${role} ${++tokens}`, role, days: 1 });
    const { body } = await getFrom(archive.node, "/api/v1/collections", { authorization: `Bearer ${token}` });
    const { collections } = JSON.parse(body) as { readonly collections: readonly { readonly name: string }[] };
    for (const path of new Set(collections.flatMap(({ name }) => pathsToPage(name))))
      if (!(downloaders.includes(role) && path.endsWith("/content")) && (await isServed(archive, path, token)))
        served.push(`${role}: ${path}`);
  }
  return served;
}
