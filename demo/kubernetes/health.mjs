/** Checks the demo as its user would: with kubectl, and as a reader without a login. No dependencies. */
import { createHash } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import { formatDuration, PlainError } from "../../tools/scripts/steps.mjs";
import { DATES } from "../samples/sites.mjs";
import { filesOf, hostsOf, kubectl, MIRRORED, mirroredAt, OWNED, QUERIES, request, searchPath } from "./archives.mjs";
import { collectionOf, objectProblems, searchProblems } from "./problems.mjs";
import { COPIED, LISTED, PARTNER, partnerArguments, searchAtPartner } from "./whitelist.mjs";

export const KINDS = "archivenodes,federationgroups,federationpeers,syncpolicies";
const WAIT_MS = 240_000;
const POLL_MS = 1_500;

/** @typedef {import("./archives.mjs").Archive} Archive */

/**
 * Repeats a check until it finds no problem. A failed request counts as one.
 *
 * @param {() => Promise<string[]>} check
 * @throws {PlainError} with the problems that remain at the deadline
 */
export async function untilHealthy(check, waitMs = WAIT_MS) {
  const deadline = performance.now() + waitMs;
  for (;;) {
    const problems = await check().catch((error) => [error.message]);
    if (problems.length === 0) return;
    if (performance.now() >= deadline)
      throw new PlainError([`The demo is not healthy after ${formatDuration(waitMs)}:`, ...problems].join("\n  "));
    await delay(POLL_MS);
  }
}

/** @param {import("./archives.mjs").Cluster} cluster */
export async function checkObjects(cluster) {
  const { items } = JSON.parse(await kubectl(cluster, ["get", `${KINDS},pods`, "--all-namespaces", "-o", "json"]));
  // A status from before the uploads reports enough copies too.
  const outdated = items.filter(({ kind, metadata, status }) => {
    if (kind !== "ArchiveNode" || metadata.name !== "library") return false;
    return !status?.collections?.some(({ name, files }) => name === MIRRORED && files >= DATES.length);
  });
  return [
    ...items.flatMap(objectProblems),
    ...outdated.map(({ metadata }) => `ArchiveNode ${metadata.name} has not counted the copies of ${MIRRORED}`),
  ];
}

/** @param {import("./archives.mjs").Cluster} cluster */
export async function checkPeers(cluster) {
  const get = async (...args) => JSON.parse(await kubectl(cluster, ["get", ...args, "-o", "json"])).items;
  const peers = await get("federationpeers", "-l", "archivestream.io/admitted-for=allow-list");
  return (await get("archivenodes", ...LISTED))
    .filter(({ status }) => !peers.some(({ spec }) => spec.nodeID === status.nodeID))
    .map(({ metadata }) => `The ${metadata.name} has not appeared as a FederationPeer`);
}

/** @param {import("./archives.mjs").Cluster} cluster */
export async function checkPartner(cluster) {
  const listing = await kubectl(cluster, partnerArguments(`/api/v1/collections/${COPIED}/warcs`));
  const missing = filesOf(COPIED).filter(
    ({ bytes }) => !listing.includes(createHash("sha256").update(bytes).digest("hex")),
  );
  return [
    ...missing.map(({ name }) => `The ${PARTNER} has not copied ${name}`),
    ...searchProblems(await searchAtPartner(cluster, "flood"), QUERIES.flood),
  ];
}

/** @type {(archive: Archive, query: string) => Promise<import("./problems.mjs").SearchResult>} */
export const search = async (archive, query) => JSON.parse((await request(archive, searchPath(query))).text);

/**
 * Also opens a hit of each collection, including one that only the peer has.
 *
 * @param {Archive} archive
 * @param {keyof typeof QUERIES} query
 */
export async function checkSearch(archive, query) {
  const collections = QUERIES[query];
  const result = await search(archive, query);
  const problems = searchProblems(result, collections);
  if (problems.length > 0) return problems;
  for (const name of collections) {
    const { replay, url } = result.hits.find((hit) => collectionOf(hit) === name);
    const page = replay && (await request(archive, replay));
    if (!page?.text.toLowerCase().includes(query)) problems.push(`The ${archive.name} does not show ${url}`);
  }
  return problems;
}

/** @param {Archive} archive */
export async function checkThumbnails(archive) {
  const problems = [];
  for (const collection of new Set([...OWNED[archive.name], await mirroredAt(archive)])) {
    const { text } = await request(archive, `/${collection}/`, { headers: { accept: "text/html" } });
    const paths = Array.from(text.matchAll(/<img src="(\/_thumbnails\/[^"]+)"/g), ([, path]) => path);
    for (const host of hostsOf(collectionOf({ collection }))) {
      const path = paths.find((one) => one.includes(host));
      // The placeholder is a GIF.
      if (path === undefined || (await request(archive, path)).type !== "image/jpeg")
        problems.push(`${archive.url}/${collection}/ has no thumbnail of ${host}`);
    }
  }
  return problems;
}
