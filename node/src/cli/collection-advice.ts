/** Adds a remedy to refusals that concern the choice of a collection. The archive cannot know which options were typed. */
import { collectionRefusalIn } from "../contract/message-phrases.ts";

export function withCollectionAdvice(error: unknown, isOptionOmitted: boolean): unknown {
  if (!(error instanceof Error)) return error;
  const { isUnknown, isAboutDefault } = collectionRefusalIn(error.message);
  if (isOptionOmitted && isAboutDefault) error.message += "; choose a collection with --collection NAME";
  if (isUnknown) error.message += "; see archive-node collection list";
  return error;
}
