/** Decides which of the files with the same captures a takedown leaves, and reports them where no user sees its result. */
import { scopeOf } from "../catalog/access.ts";
import type { CollectionList } from "../collections/collection-list.ts";
import { isMirror } from "../collections/mirror-states.ts";
import type { IngestService } from "../ingest/ingest-service.ts";
import type { WithdrawalService, WithdrawOptions } from "../services/withdrawal-service.ts";
import { goingWith, type VersionParts, withdrawVersions } from "./file-versions.ts";
import type { FileName } from "./known-versions.ts";
import type { Candidate } from "./other-collections.ts";
import { type OtherFiles, otherFiles, reportOtherFiles } from "./other-files.ts";
import type { WithdrawnPages } from "./withdrawn-pages.ts";

type Parts = VersionParts & {
  readonly ingest: Pick<IngestService, "capturesIn">;
  readonly collectionList: Pick<CollectionList, "all">;
  readonly withdrawnPages: Pick<WithdrawnPages, "hiddenIn">;
};

function scopesOf(
  { collectionList, mirrorStates, withdrawnPages }: Parts,
  among: readonly Candidate[] = collectionList.all(),
) {
  return among
    .filter(({ name }) => !isMirror(mirrorStates.all.get(name)))
    .map((one) =>
      scopeOf({ ...one, access: "Public", embargoSeconds: 0 }, new Date(), withdrawnPages.hiddenIn(one.name)),
    );
}

/** See `otherFiles` of `WithdrawalService`. */
export async function stayingFiles(
  parts: Parts,
  ...[{ hash, collection: only }, among, signal, limitMs]: Parameters<WithdrawalService["otherFiles"]>
): Promise<OtherFiles> {
  const found = await otherFiles(parts.index, { hash, scopes: scopesOf(parts, among), limitMs }, signal);
  const { failure } = found;
  if (failure !== undefined) parts.logger.warn({ hash, failure }, "could not compare a file with all others");
  const files: FileName[] = [];
  for (const [collection, same] of Map.groupBy(found.files, (file) => file.collection)) {
    const isReached = only === undefined || only === collection;
    const going = isReached ? await goingWith(parts, { collection, hash }, { evenIfUnknown: only === undefined }) : [];
    files.push(...same.filter((file) => !going.includes(file.hash)));
  }
  return { ...found, files };
}

/** Withdraws a file, and its versions if the options say so. */
export async function takeDown(
  parts: Parts,
  file: FileName,
  options: WithdrawOptions,
): ReturnType<typeof withdrawVersions> {
  if (options.withVersions === undefined) return parts.history.withdraw(file, options);
  const isReported = options.withVersions === "returned" && (await parts.index.read("blob", file)) !== undefined;
  const found = isReported && (await otherFiles(parts.index, { hash: file.hash, scopes: scopesOf(parts) }));
  const withdrawn = await withdrawVersions(parts, file, options);
  if (found) await reportOtherFiles(parts, file.hash, found);
  return withdrawn;
}

/** See `WithdrawalService`. */
export async function reportRestored(
  parts: Parts,
  ...[hash, open, signal]: Parameters<WithdrawalService["reportRestored"]>
): Promise<void> {
  async function* read(within: AbortSignal) {
    yield* parts.ingest.capturesIn(await open(within), hash, within);
  }
  await reportOtherFiles(parts, hash, await otherFiles(parts.index, { hash, scopes: scopesOf(parts), read }, signal));
}
