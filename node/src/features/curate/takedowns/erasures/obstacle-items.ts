/** Says why an erasure is not complete, and what to do. Pure. */
import type { ErasureObstacle } from "../../../../model/takedowns/page-erasure.ts";
import { catalog } from "../../../../web/ui/catalog.ts";
import type { Language } from "../../../../web/ui/language.ts";

export const ERASURE_TEXTS = catalog("erasures");

/**
 * The sentence that explains one reason why an erasure is not complete. For an unknown `kind`, returns the kind itself and what
 * it concerns, because the command line may be talking to a node of a later release that has new kinds.
 */
export function obstacleText({ kind, collection, hash, subject }: ErasureObstacle, language: Language): string {
  const { obstacles, unnamedFile } = ERASURE_TEXTS[language];
  const place = hash && `${collection}/${hash}`;
  const name = subject && place ? `${subject} (${place})` : (subject ?? place ?? unnamedFile);
  return kind in obstacles ? obstacles[kind](name) : `${kind} ${name}`;
}
