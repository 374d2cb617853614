/** What the indexing thread writes to: the embedded index, or a ledger from which texts are exported to OpenSearch. */
import type { CommitDeps } from "./commits.ts";
import type { FollowDeps } from "./follow-blobs.ts";
import { IndexWriter } from "./index-writer.ts";
import { openWriter } from "./schema.ts";

export interface TargetParts extends Pick<CommitDeps, "source" | "post"> {
  /** The database. */
  readonly file: string;
}

/** A target may slow down the source, and delay events until what they report is true. */
export type IndexTarget = Pick<FollowDeps, "source" | "writer" | "post" | "exportedWords"> & AsyncDisposable;

export function openEmbeddedTarget({ file, source, post }: TargetParts): IndexTarget {
  using opened = new DisposableStack();
  const writer = new IndexWriter(opened.use(openWriter(file)));
  const kept = opened.move();
  return { source, post, writer, [Symbol.asyncDispose]: async () => kept.dispose() };
}
