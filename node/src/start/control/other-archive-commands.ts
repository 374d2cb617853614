/** The commands of the control socket for archives that speak Memento or CDX, and for copies from them. */
import Type, { type Static } from "typebox";
import type { ArchiveCopyService } from "../../collect/archive-copies/archive-copies.ts";
import { type ArchiveCopy, CopyRequestSchema } from "../../contract/archive-copies.ts";
import type { OtherArchiveSetting } from "../../contract/settings/other-archives.ts";
import type { OtherArchives } from "../../federation/other-archives/other-archive.ts";
import type { FederationEditors } from "../../federation/settings/editors.ts";
import type { OtherArchiveRow } from "../../federation/settings/other-archive-editor.ts";
import type { PeerRow } from "../../federation/settings/peer-rows.ts";
import { ControlError } from "../../operations/errors.ts";

export interface OtherArchiveContext {
  readonly federation: () => Promise<FederationEditors>;
  /** Both are absent when no node runs. */
  readonly otherArchives?: OtherArchives;
  readonly archiveCopies?: ArchiveCopyService;
}

const Empty = Type.Object({});
const OfId = Type.Object({ id: Type.String({ minLength: 1, maxLength: 63 }) });
/** Options as typed, by name. */
const Fields = Type.Record(Type.String(), Type.String());

export const OTHER_ARCHIVE_SCHEMAS = {
  "other-archive-add": Type.Object({ url: Type.String(), fields: Fields }),
  "other-archive-set": Type.Object({ ...OfId.properties, fields: Fields }),
  "other-archive-remove": OfId,
  "peer-list-all": Empty,
  "other-archive-check": OfId,
  "copy-start": CopyRequestSchema,
  "copy-list": Empty,
  "copy-show": OfId,
  "copy-cancel": OfId,
} as const;

export interface OtherArchiveResults {
  readonly "other-archive-add": OtherArchiveSetting;
  readonly "other-archive-set": OtherArchiveSetting;
  readonly "other-archive-remove": OtherArchiveSetting;
  readonly "peer-list-all": { readonly peers: readonly PeerRow[]; readonly others: readonly OtherArchiveRow[] };
  readonly "other-archive-check": OtherArchiveRow;
  readonly "copy-start": ArchiveCopy;
  readonly "copy-list": readonly ArchiveCopy[];
  readonly "copy-show": ArchiveCopy;
  readonly "copy-cancel": ArchiveCopy;
}

type Commands = {
  readonly [C in keyof OtherArchiveResults]: (
    context: OtherArchiveContext,
    params: Static<(typeof OTHER_ARCHIVE_SCHEMAS)[C]>,
    signal: AbortSignal,
  ) => Promise<OtherArchiveResults[C]>;
};

const editorOf = async ({ federation }: OtherArchiveContext) => (await federation()).otherArchives;

export const OTHER_ARCHIVE_COMMANDS: Commands = {
  "other-archive-add": async (context, { url, fields }) => (await editorOf(context)).add({ ...fields, url }, ""),
  "other-archive-set": async (context, { id, fields }) => (await editorOf(context)).change(id, fields, ""),
  "other-archive-remove": async (context, { id }) => (await editorOf(context)).remove(id, ""),
  "peer-list-all": async ({ federation, otherArchives }) => {
    const editors = await federation();
    return { peers: editors.peers.list(), others: editors.otherArchives.list(otherArchives) };
  },
  "other-archive-check": async (context, { id }, signal) =>
    (await editorOf(context)).check(id, running(context.otherArchives), signal),
  "copy-start": async ({ archiveCopies }, request) => running(archiveCopies).begin(request, ""),
  "copy-list": async ({ archiveCopies }) => running(archiveCopies).all(),
  "copy-show": async ({ archiveCopies }, { id }) => running(archiveCopies).get(id),
  "copy-cancel": async ({ archiveCopies }, { id }) => running(archiveCopies).cancel(id),
};

function running<T>(service: T | undefined): T {
  if (service !== undefined) return service;
  throw new ControlError("REFUSED", { message: "this command needs a running node, and none runs on this folder" });
}
