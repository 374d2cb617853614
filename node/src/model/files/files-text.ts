/** A number of files in English. It has no separators, because scripts read the output of commands. Pure. */

export const filesText = (files: number): string => `${files} ${files === 1 ? "file" : "files"}`;
