/**
 * Reviews of captures: good or bad, with a note. They are stored in the journal, so that replicas and backups have
 * them.
 */
import { createHash } from "node:crypto";
import Type from "typebox";
import type { CachedEdits, Edit, EditService } from "../../../archive/edits/edits.ts";
import { lazyValidator } from "../../../platform/lazy-validator.ts";
import { type PageRef, pageKey } from "./page-ref.ts";

const KIND = "capture-review";

const isStored = lazyValidator(
  Type.Object({
    url: Type.String(),
    timestamp: Type.String({ pattern: "^\\d{14}$" }),
    verdict: Type.Union([Type.Literal("good"), Type.Literal("bad")]),
    note: Type.String(),
  }),
);

export interface Review extends PageRef {
  readonly verdict: "good" | "bad";
  readonly note: string;
  /** The name given at login; empty for callers that used only the access token. */
  readonly author: string;
  /** RFC 3339. */
  readonly reviewedAt: string;
}

export class Reviews {
  readonly #edits: Pick<EditService, "write">;
  readonly #kept: CachedEdits;

  /** Must be created before the archive starts. */
  constructor(edits: Pick<EditService, "write" | "cached">) {
    this.#edits = edits;
    this.#kept = edits.cached(KIND);
  }

  of(page: PageRef): Review | undefined {
    const edit = this.#kept.get(keyOf(page));
    return edit && reviewIn(edit)[0];
  }

  /** The newest first. */
  list(collections: readonly string[]): readonly Review[] {
    return this.#kept
      .all()
      .flatMap(reviewIn)
      .filter(({ collection }) => collections.includes(collection))
      .sort((a, b) => (a.reviewedAt < b.reviewedAt ? 1 : -1));
  }

  /** @param review - absent: the capture counts as not reviewed. Durable when it resolves. */
  async set(page: PageRef, review: Pick<Review, "verdict" | "note"> | undefined, author: string): Promise<void> {
    const { collection, url, timestamp } = page;
    const value = review === undefined ? null : { url, timestamp, ...review };
    await this.#edits.write({ kind: KIND, key: keyOf(page), value, collection, author });
  }
}

/** Addresses can be longer than keys. */
function keyOf(page: PageRef): string {
  return createHash("sha256").update(pageKey(page)).digest("hex");
}

/** Other versions may have written other values. */
function reviewIn({ value, collection, author, editedAt }: Edit): readonly Review[] {
  if (collection === undefined || !isStored(value)) return [];
  return [{ ...value, collection, author, reviewedAt: editedAt }];
}
