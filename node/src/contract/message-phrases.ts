/**
 * The parts of a node's messages that another program reads, because the response or output has no field for them. Their
 * wording is a format: the command line, the plugin and the operator also read what released nodes write. Each writer stands
 * next to its reader. Pure.
 */

export const noCollection = (name: string): string => `no collection "${name}"`;
export const holdsNoFile = (collection: string): string => `collection "${collection}" holds no file`;

/** These refusals have several codes, which they share with others. */
export function collectionRefusalIn(message: string): Readonly<Record<"isUnknown" | "isAboutDefault", boolean>> {
  return {
    isUnknown: /no collection "[^"]*"( here)?($|[,;])/.test(message),
    isAboutDefault: /no collection "default"|collection "default" holds no /.test(message),
  };
}

export const NO_PREVIEW = "this operation has no preview";
export const lacksPreview = (message: string): boolean => message.includes("has no preview");

/** How the API restores a withdrawn file. */
export const AGAIN_QUERY = "?again=true";
export const withAgainOption = (message: string): string => message.replace(AGAIN_QUERY, "--again");

export const REPAIR_JOURNAL = "run archive-node journal repair";
export const advisesJournalRepair = (message: string): boolean => message.endsWith(REPAIR_JOURNAL);
export const withoutJournalRepair = (output: string): string => output.replaceAll(`: ${REPAIR_JOURNAL}`, "");

export const cannotFollow = (reason: string): string => `this read replica cannot follow the primary: ${reason}`;
export const saysCannotFollow = (message: string): boolean => message.includes("cannot follow the primary");
