/** Adds a remedy to refusals that concern the choice of a collection. The archive cannot know which options were typed. */

/** It reads the message, because these refusals have several codes, which they share with others. */
export function withCollectionAdvice(error: unknown, isOptionOmitted: boolean): unknown {
  if (!(error instanceof Error)) return error;
  if (isOptionOmitted && /no collection "default"|collection "default" holds no /.test(error.message))
    error.message += "; choose a collection with --collection NAME";
  if (/no collection "[^"]*"( here)?($|[,;])/.test(error.message))
    error.message += "; see archive-node collection list";
  return error;
}
