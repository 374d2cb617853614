/** What a request reads: one collection, or all that the caller may read, treated as one. */

export interface View {
  /** The first path segment of the view. */
  readonly name: string;
  /** Names of the local collections. */
  readonly collections: readonly string[];
  /** On whose behalf peers are also queried; absent: peers are not queried. */
  readonly audience: Audience | undefined;
}

/** `member`: a user who may see Federation collections; `public`: anyone. */
export type Audience = "public" | "member";
