/** Lists the location of a source, and records in the database what has to be read and what is gone. */
import type { Site } from "../../../../archive/locations/in-place/place.ts";
import { openPlaces, type PlacesDatabase } from "../../../../archive/locations/in-place/schema.ts";
import { inTransaction } from "../../../../archive/storage/database.ts";
import { Comparison, type Differences } from "./comparison.ts";
import { asUnreachable, type FolderNote } from "./list-folder.ts";
import { listAgain, listOnce } from "./one-name.ts";

export interface ScanInput {
  /** The path of the database. */
  readonly file: string;
  /** The id of the source in it. */
  readonly source: number;
  readonly site: Site;
  readonly collection: string;
  /** See `FolderListing`. */
  readonly isThorough: boolean;
  /** One number in shared memory: see `FolderWork.progress`. */
  readonly progress: Int32Array;
}

export type ScanCalls = { readonly scan: (input: ScanInput) => Promise<Differences> };

/** @throws {SourceError} {BucketError} {PeerError} if the location cannot be read; errors of the database */
export async function scan(input: ScanInput): Promise<Differences> {
  const { from, allowance } = input.site;
  using database = openPlaces(input.file);
  followCollection(database, input);
  const comparison = new Comparison(database, input.source);
  if ("folder" in from) return scanFolder(database, comparison, from.folder, input);
  const { listRemote } = await import("./list-remote.ts");
  for await (const listed of listRemote(from, allowance)) comparison.add(listed);
  return comparison.finish("urls" in from ? "the list of URLs" : `the bucket ${from.bucket}`);
}

/** Those who choose another collection expect the files there. */
function followCollection(database: PlacesDatabase, { source, collection }: ScanInput): void {
  if (database.prepare("SELECT collection FROM sources WHERE id = ?").get(source)?.["collection"] === collection)
    return;
  inTransaction(database, () => {
    database.prepare("UPDATE sources SET collection = :collection WHERE id = :source").run({ source, collection });
    database.prepare("UPDATE files SET state = 'pending' WHERE source = ? AND state != 'growing'").run(source);
  });
}

function scanFolder(
  database: PlacesDatabase,
  comparison: Comparison,
  root: string,
  { source, site, isThorough, progress }: ScanInput,
): Differences {
  const stored = database.prepare("SELECT folders FROM listings WHERE source = ?").get(source)?.["folders"] ?? "[]";
  const before = new Map(JSON.parse(String(stored)) as [string, FolderNote][]);
  const after = new Map<string, FolderNote>();
  const isConfined = site.allowance !== undefined;
  const onProgress = (): void => void Atomics.add(progress, 0, 1);
  try {
    for (const listed of listOnce({ root, isConfined, isThorough, nowMs: Date.now, before, after, onProgress }))
      comparison.add(listed);
  } catch (error) {
    throw asUnreachable(root, error);
  }
  Atomics.store(progress, 0, 0);
  const differences = comparison.finish(root);
  listAgain(comparison.linkedFolders, after);
  // If no file is lacking, they have moved off the volume.
  if (differences.unreachable === undefined)
    for (const [folder, { isUnmounted, mount: _former, ...note }] of after) if (isUnmounted) after.set(folder, note);
  const folders = JSON.stringify([...after]);
  if (folders !== stored)
    database.prepare("INSERT OR REPLACE INTO listings VALUES (:source, :folders)").run({ source, folders });
  return differences;
}
