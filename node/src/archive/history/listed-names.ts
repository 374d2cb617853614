/** Answers questions about the names in the catalog's lists, which include those of shelves. Pure. */
import { readStoredName } from "./stored-names.ts";

/** The collection to which the files under this name belong. */
export const collectionOf = (name: string): string => readStoredName(name).collection;

export const isShelf = (name: string): boolean => readStoredName(name).shelf !== undefined;

/** Files in the trash are not, so moving one there takes neither time nor space. */
export const isIndexed = (name: string): boolean => readStoredName(name).shelf !== "trash";
