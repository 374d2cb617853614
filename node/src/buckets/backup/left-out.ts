/** Lists what a restore has left out because it was withdrawn or deleted after the backup. Pure. */
import type { FileName } from "../../archive/history/file-state.ts";
import { subjectKey } from "../../archive/history/merge.ts";
import type { Outcomes } from "../../archive/history/merge-outcome.ts";
import { LISTED_LEFT_OUT, type RestoreReport } from "../../contract/admin/backup-requests.ts";

/**
 * @param withdrawn - files of the backup
 * @param others - its other files, which go with their collection if that is deleted
 */
export function leftOutOf(
  outcomes: Outcomes,
  withdrawn: readonly FileName[],
  others: readonly FileName[] = [],
): Pick<RestoreReport, "leftOut"> {
  const isDeleted = (collection: string) => outcomes.get(subjectKey({ collection }))?.isDisputed === false;
  const files = [
    ...withdrawn.filter((file) => outcomes.get(subjectKey(file))?.state !== "replaced"),
    ...others.filter(({ collection }) => isDeleted(collection)),
  ];
  const all = Array.from(
    Map.groupBy(files, ({ collection }) => collection),
    ([collection, own]) => ({
      collection,
      files: new Set(own.map(({ hash }) => hash)).size,
      isDeleted: isDeleted(collection),
    }),
  );
  return all.length === 0 ? {} : { leftOut: all.sort((a, b) => b.files - a.files).slice(0, LISTED_LEFT_OUT) };
}
