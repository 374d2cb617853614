/** What a change will take away or make visible. It is the result of every preview. */
import Type, { type Static } from "typebox";

const count = (description: string) => Type.Integer({ minimum: 0, description });

const PartnerEffectSchema = Type.Object({
  nodeId: Type.String(),
  name: Type.String(),
  effect: Type.Enum([
    "hides",
    "erases",
    "closes",
    "stops-following",
    "keeps-copy",
    "asked",
    "not-followed",
    "loses-copy",
    "loses-file",
    "stops-crawling",
    "keeps-crawling",
    "reassigns",
    "unknown",
  ]),
  collection: Type.Optional(Type.String({ description: "Its name in this archive" })),
});
export type PartnerEffect = Static<typeof PartnerEffectSchema>;

const NoteSchema = Type.Object({
  code: Type.Enum([
    "withdrawn-from",
    "erased-from",
    "still-in",
    "other-file",
    "other-files-cut",
    "comment-shortened",
    "partly-hidden",
    "future-captures",
    "quotations",
    "files-restricted",
    "other-copies",
    "kept-in-trash",
    "erased-from-trash",
    "bytes-erased",
    "bytes-remain",
    "attached-erased",
    "same-content",
    "files-rewritten",
    "files-replaced",
    "dates-restart",
    "future-erased",
    "crawls-skip",
    "erasure-ends",
    "fewer-readers",
    "collection-deleted",
    "tags-deleted",
    "intake-stops",
    "copies-kept",
    "copy-stays",
    "copy-promised",
    "mirror-kept",
    "fewer-copies",
    "holders-released",
    "needs-promises",
    "in-place-unserved",
    "peer-refused",
    "entry-removed",
    "site-description-deleted",
    "token-revoked",
    "crawl-goes-on",
    "sites-go-on",
    "approval-withdrawn",
    "member-removed",
    "removal-confirmed",
    "removal-agreed",
    "mirrors-close",
    "adoption-possible",
    "adopted",
    "holders-confirm",
    "group-left",
    "group-abandoned",
    "taken-from-group",
    "handed-over",
    "becomes-mirror",
    "site-care-ends",
    "site-stopped",
    "site-descriptions-lost",
    "settings-apply",
    "restore-ended",
    "withdrawn-at-mirrors",
    "taken-down",
    "withdrawn-for",
    "collection-returns",
    "more-visible",
    "source-overruled",
    "new-custodian",
    "new-group",
  ]),
  subject: Type.Optional(
    Type.String({
      description:
        "The name or the number that it is about. For `bytes-erased`, the estimated day until which backups keep the bytes, or `indefinitely`",
    }),
  ),
  filename: Type.Optional(Type.String({ description: "Of the file that it is about" })),
});
export type EffectNote = Static<typeof NoteSchema>;

const ShownSchema = Type.Object({
  collection: Type.String(),
  audience: Type.Enum(["everyone", "peers", "trusted-peers", "networks", "users"]),
  captures: count("Captures that they cannot read now"),
  isCut: Type.Boolean({ description: "Not all were counted, so there may be more" }),
});
export type Shown = Static<typeof ShownSchema>;

const RemovedCopiesSchema = Type.Object(
  {
    promised: count("Files that this archive has promised a peer to keep"),
    last: count("Files of which no other archive is known to have a verified copy"),
    isCut: Type.Boolean({ description: "Not all files were checked, so there may be more" }),
    files: Type.Array(
      Type.Object({
        collection: Type.String(),
        hash: Type.String(),
        filename: Type.Optional(Type.String({ description: "Absent unless the caller may read the collection" })),
        promisedUntil: Type.Optional(Type.String({ description: "RFC 3339" })),
        isLast: Type.Boolean(),
      }),
      { description: "The first 20 promised files, and the first 20 last copies" },
    ),
  },
  { description: "The promised and the last copies that the change removes. Absent if there are none" },
);
export type RemovedCopies = Static<typeof RemovedCopiesSchema>;

export const EffectsSchema = Type.Object({
  captures: count("Captures that will no longer be shown"),
  isCut: Type.Boolean({ description: "The count of captures was cut short, so there may be more" }),
  addresses: Type.Array(Type.String(), { description: "The first of their URLs" }),
  first: Type.Optional(Type.String({ description: "Time of the oldest" })),
  last: Type.Optional(Type.String({ description: "Time of the newest" })),
  revisits: count("Other captures that stay listed but lose their content, because they refer to one of these"),
  areRevisitsCut: Type.Boolean({ description: "The count of revisits was cut short, so there may be more" }),
  files: count("Files that will no longer be served"),
  bytes: count("Their size"),
  shown: Type.Array(ShownSchema, { description: "What becomes visible, and to whom" }),
  partners: Type.Array(PartnerEffectSchema, {
    description: "What is expected at each partner, from what it last reported",
  }),
  notes: Type.Array(NoteSchema, { description: "Further effects" }),
  removedCopies: Type.Optional(RemovedCopiesSchema),
  canUndo: Type.Boolean({ description: "Whether this archive can reverse the change" }),
});
export type Effects = Static<typeof EffectsSchema>;

export const NO_EFFECTS: Effects = {
  captures: 0,
  isCut: false,
  addresses: [],
  revisits: 0,
  areRevisitsCut: false,
  files: 0,
  bytes: 0,
  shown: [],
  partners: [],
  notes: [],
  canUndo: true,
};
