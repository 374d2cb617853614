/** The operations on copies from Memento and CDX archives. Callers see those into the collections to which they contribute. */

import Type from "typebox";
import type { ChangeDetails } from "../../../archive/edits/audit-log.ts";
import {
  type ArchiveCopy,
  ArchiveCopySchema,
  CopyRequestSchema,
  isCopyActive,
} from "../../../model/crawls/archive-copies.ts";
import { type Call, operationsWith, unchanged } from "../../../operations/operation.ts";
import { ArchiveCopyError } from "./errors.ts";
import type { FeatureNeeds } from "./needs.ts";

const operation = operationsWith<FeatureNeeds>();

export const COPYING = { role: "contributor", in: "any-collection" } as const;
const OfCopy = Type.Object({ id: Type.String({ maxLength: 63, description: "Id of the copy" }) });

export const ARCHIVE_COPY_OPERATIONS = {
  "copy-start": operation({
    ...COPYING,
    summary: "Start to copy a page or a site from a Memento or CDX archive",
    description: "The captures keep their dates, and record their source. A copy continues after a restart.",
    input: CopyRequestSchema,
    output: ArchiveCopySchema,
    run: async ({ access, archiveCopies }, request, { caller, author, isLocal }) => {
      // A local user has every role, and the service tells it why a collection cannot receive the copy.
      if (!isLocal) access.writable(caller, request.collection);
      return archiveCopies.begin(request, author);
    },
    audit: (_input, copy) => changeOf("start-copy", copy),
  }),
  "copy-list": operation.readOnly({
    ...COPYING,
    summary: "The copies into the caller's collections, the newest first",
    output: Type.Array(ArchiveCopySchema),
    run: async (needs, _input, call) => copiesOf(needs, call),
  }),
  "copy-show": operation.readOnly({
    ...COPYING,
    summary: "The progress of a copy",
    input: OfCopy,
    output: ArchiveCopySchema,
    run: async (needs, { id }, call) => copyOf(needs, id, call),
    http: "GET /api/v1/archive-copies/:id",
  }),
  "copy-cancel": operation({
    ...COPYING,
    summary: "End a copy, and keep the captures that have arrived",
    input: OfCopy,
    output: ArchiveCopySchema,
    run: async (needs, { id }, call) => {
      const copy = copyOf(needs, id, call);
      return isCopyActive(copy) ? needs.archiveCopies.cancel(id) : unchanged(copy);
    },
    audit: (_input, copy) => (copy.state === "cancelled" ? changeOf("cancel-copy", copy) : undefined),
    http: "POST /api/v1/archive-copies/:id/cancel",
  }),
};

/** A local user also sees those whose collection is gone. */
function copiesOf({ access, archiveCopies }: FeatureNeeds, { caller, isLocal }: Call): readonly ArchiveCopy[] {
  return archiveCopies.all().filter(({ collection }) => isLocal || access.isWritable(caller, collection));
}

function copyOf(needs: FeatureNeeds, id: string, call: Call): ArchiveCopy {
  const copy = copiesOf(needs, call).find((one) => one.id === id);
  if (copy === undefined) throw new ArchiveCopyError("COPY_UNKNOWN", { id });
  return copy;
}

function changeOf(action: ChangeDetails["action"], { collection, url, archive_name }: ArchiveCopy): ChangeDetails {
  return { action, collection, subject: `${url} from ${archive_name}` };
}
