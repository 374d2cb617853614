/** JSON schemas of the copy map in the API. */
import Type, { type TSchema } from "typebox";
import {
  COPY_STATES,
  type CopyState,
  HOLDER_STATES,
  type HolderState,
  VERIFICATION_VALID_DAYS,
} from "../../contract/copy-map.ts";
import { TransferProgressSchema } from "../../contract/transfer-progress.ts";
import { Hash } from "../../web/responses/schemas.ts";

const count = (description: string) => Type.Integer({ minimum: 0, description });
const text = (description: string) => Type.String({ description });
const flag = (description: string) => Type.Boolean({ description });
const time = (description: string) => Type.Optional(text(`${description}, RFC 3339`));
const list = <S extends TSchema>(items: S, description: string) => Type.Array(items, { description });
const nodeIds = (description: string) => list(Type.String(), `${description}, as node ids`);
const FILE_COUNT = { files: count("Number of files"), bytes: count("Their size") };
const fileCount = (description: string) => Type.Object(FILE_COUNT, { description });

function stateOf<State extends string>(meanings: Readonly<Record<State, string>>) {
  const description = Object.entries<string>(meanings).map(([state, meaning]) => `\`${state}\`: ${meaning}`);
  return Type.Unsafe<State>({ type: "string", enum: Object.keys(meanings), description: description.join(". ") });
}

export const SummarySchema = Type.Object({
  collection: text("Its name in this archive"),
  state: stateOf<CopyState>(COPY_STATES),
  isMirror: flag("It mirrors the collection of another archive"),
  minCopies: Type.Optional(count("Copies that every file must have")),
  targetCopies: Type.Optional(count("Copies that the holders aim for")),
  holders: Type.Optional(count("Trusted archives that keep it, including this one and those that do not respond")),
  files: Type.Optional(FILE_COUNT.files),
  bytes: Type.Optional(FILE_COUNT.bytes),
  fewestCopies: Type.Optional(count("Verified copies that every file has")),
  filesAtRisk: Type.Optional(count("Files with fewer verified copies than `minCopies`, or with none")),
  bytesAtRisk: Type.Optional(FILE_COUNT.bytes),
});

const Level = Type.Object({ copies: count("Number of copies"), ...FILE_COUNT });

const Verification = Type.Object(
  {
    state: stateOf({
      waiting: "it has not started yet",
      running: "the holder is reading its files",
      done: "it has ended",
      failed: "the holder could not complete it",
    }),
    requestedAt: text("When it was requested, RFC 3339"),
    startsAt: time("When a waiting run starts"),
    finishedAt: time("When it ended"),
    checked: fileCount("Checked so far"),
    total: fileCount("To be checked in all"),
    damagedFiles: count("Files that it found missing or damaged"),
  },
  { description: "The latest verification on request" },
);

const Audits = Type.Object(
  {
    confirmed: fileCount("Files whose last audit passed"),
    failedFiles: count("Files whose last audit failed"),
    lastAuditAt: time("The last audit"),
  },
  { description: "Samples for which this archive asked for proof" },
);

const Holder = Type.Object({
  nodeId: text("Its node id"),
  name: text("Its name, for display"),
  isSelf: flag("It is this archive"),
  isOwner: flag("It owns the collection"),
  collection: Type.Optional(text("Its name for the collection")),
  state: stateOf<HolderState>(HOLDER_STATES),
  claimed: fileCount("What it says it holds"),
  verified: fileCount(`What it says it has verified within ${VERIFICATION_VALID_DAYS} days`),
  damaged: fileCount("What it found missing or damaged"),
  audits: Type.Optional(Audits),
  lastContactAt: time("Its last response"),
  lastVerifiedAt: time("When it last verified a file"),
  allVerifiedSince: time("It has verified all its files since this time"),
  verification: Type.Optional(Verification),
});

const Index = Type.Object({
  nodeId: text("Its node id"),
  name: text("Its name, for display"),
  isSelf: flag("It is this archive"),
  collection: text("Its name for the collection"),
  isReachable: flag("It responds"),
  version: Type.Optional(count("The version of the owner's record that the counts refer to")),
  files: Type.Optional(count("Files whose index it has")),
  missingFiles: Type.Optional(count("Files whose index it has yet to fetch")),
});

export const CopiesSchema = Type.Object({
  summary: SummarySchema,
  computedAt: text("When the copies were counted, RFC 3339"),
  mirrorOf: Type.Optional(
    Type.Object({ owner: text("Node id of the owner"), collection: text("Its name for the collection") }),
  ),
  verified: list(Level, "Files by the number of their verified copies, ascending"),
  claimed: list(Level, "The same, including copies that holders claim but have not verified"),
  holders: list(Holder, "This archive first, unless it has only an index"),
  indexes: Type.Optional(list(Index, "Archives with an index-only mirror, which is not a copy")),
  transfers: list(TransferProgressSchema, "What this archive is copying now"),
});

export const FilesSchema = Type.Object({
  files: Type.Array(
    Type.Object({
      hash: Hash,
      size: count("Size of the file in bytes"),
      filename: Type.Optional(text("Its name, if this archive has the file")),
      verifiedBy: nodeIds("Holders whose copies count"),
      claimedBy: nodeIds("Holders that list the file, but whose copies do not count"),
      damagedAt: nodeIds("Holders that found it missing or damaged"),
    }),
  ),
  next: Type.Optional(text("`after` for the next page; absent on the last one")),
});

export const ReceiptSchema = Type.Object({
  accepted: nodeIds("Holders that will verify their copies"),
  skipped: nodeIds("Holders that did not respond, refused, or run an older release"),
});

export const Cursor = Type.String({ maxLength: 256, description: "`next` of the previous page" });

export const StoredFilesCheck = Type.Object({
  checked: count("Files that were checked; one that is in two collections counts twice"),
  found: count("Files that were missing or damaged, including those that have been repaired since"),
  damaged: list(
    Type.Object({ hash: Hash, fault: Type.Enum(["missing", "damaged"]), reason: text("What is wrong") }),
    "Files that are not repaired yet; at most a thousand",
  ),
  member: Type.Optional(Type.Literal("replica", { description: "A read replica has checked only its own files" })),
});
