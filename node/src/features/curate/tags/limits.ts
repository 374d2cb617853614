/** How many tags a page or a file can have, and how long each can be. */
export const TAG_LIMITS = { tags: 50, characters: 100 } as const;
