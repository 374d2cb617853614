/** The kind of edit that tells a freed copy from a withdrawal: see `freed-copies.ts`. */
export const FREED_COPY = "freed-copy";
