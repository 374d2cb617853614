/** The operations on the sources of the copies that policies have made. */
import Type from "typebox";
import { restricts, type SourceName } from "../../../archive/copies/copy-sources.ts";
import { NodeIdSchema } from "../../../contract/documents/documents.ts";
import { PendingConsentSchema } from "../../../contract/reports/mirror-status.ts";
import { MirrorError } from "../../../federation/mirrors/follow/errors.ts";
import type { SourceChange, SourceStatus } from "../../../federation/sync/sources/source-consents.ts";
import { OperationError } from "../../../operations/errors.ts";
import { operationsWith } from "../../../operations/operation.ts";
import { CollectionName } from "../../../web/responses/schemas.ts";
import type { Services } from "../../services.ts";

type Needs = Pick<Services, "federation" | "policyProgress">;
const operation = operationsWith<Needs>();

const OfSource = Type.Object({ collection: CollectionName, source: NodeIdSchema });
const OfChange = Type.Object({ ...OfSource.properties, id: Type.String({ maxLength: 64 }) });
const SourceSchema = Type.Object({
  ...OfSource.properties,
  name: Type.String(),
  access: Type.Enum(["Public", "Federation"], { description: "The widest level at which its copies are shown" }),
  partners: Type.Array(NodeIdSchema, { description: "The other peers that may have restricted copies" }),
  overruled: Type.Boolean(),
  pending: Type.Array(PendingConsentSchema),
  declined: Type.Array(PendingConsentSchema),
});
const ALL_FILES_MS = 3_600_000;
const SOURCE_PATH = "/api/v1/copy-sources/:collection/:source";

export const COPY_SOURCE_OPERATIONS = {
  "copy-source-list": operation.readOnly({
    summary: "The archives whose files policies have copied, and what they allow",
    output: Type.Array(SourceSchema),
    run: async ({ policyProgress, federation }) =>
      policyProgress.sources.consents.list().map((one) => {
        const { collection, partners, pending, declinedChanges } = one;
        const source = federation.settings.currentId(one.source);
        return {
          ...{ collection, source, name: federation.names.of(source), partners, overruled: one.isOverruled === true },
          ...{ pending: [...pending], declined: [...declinedChanges] },
          access: restricts(one) ? ("Federation" as const) : ("Public" as const),
        };
      }),
    http: {
      route: "GET /api/v1/copy-sources",
      list: { name: "sources", keyOf: ({ collection, source }) => `${collection}/${source}` },
    },
  }),
  "copy-source-consent": operation({
    summary: "Accept a change that the source of copies has made and that waits for consent",
    input: OfChange,
    timeoutMs: ALL_FILES_MS,
    run: async (needs, input, { author, signal }) => {
      await needs.policyProgress.sources.consents.accept(sourceOf(needs, input), input.id, author, signal);
    },
    preview: async (needs, input) => {
      const change = changeOf(needs, input);
      if (change.kind === "deletions") return { files: change.files, bytes: change.bytes, canUndo: false };
      return { notes: [{ code: "more-visible" }], canUndo: true };
    },
    removes: async (needs, input, { signal }) => {
      if (changeOf(needs, input).kind !== "deletions") return [];
      const files = await needs.policyProgress.sources.consents.toDelete(sourceOf(needs, input), signal);
      return [{ collection: input.collection, files }];
    },
    audit: (input, _result, needs) => audited(needs, input, `accepted the change ${input.id} of`),
    http: `POST ${SOURCE_PATH}/consent`,
  }),
  "copy-source-decline": operation({
    summary: "Decline a change that the source of copies has made",
    description: "Consent remains possible.",
    input: OfChange,
    run: async (needs, input, { signal }) => {
      await needs.policyProgress.sources.consents.decline(sourceOf(needs, input), input.id, signal);
    },
    audit: (input, _result, needs) => audited(needs, input, `declined the change ${input.id} of`),
    http: `POST ${SOURCE_PATH}/decline`,
  }),
  "copy-source-overrule": operation({
    summary: "Show and offer the copies of a source as widely as the collection allows",
    description: "The source is told. Its takedowns still apply.",
    input: Type.Object({
      ...OfSource.properties,
      undo: Type.Optional(Type.Boolean({ description: "Applies the source's level and partners again" })),
    }),
    run: (needs, input) => needs.policyProgress.sources.consents.overrule(sourceOf(needs, input), input.undo !== true),
    preview: async (needs, input) => {
      sourceOf(needs, input);
      return { notes: input.undo ? [] : [{ code: "source-overruled" }, { code: "more-visible" }], canUndo: true };
    },
    audit: (input, _result, needs) => audited(needs, input, input.undo ? "follows again" : "overruled"),
    http: `POST ${SOURCE_PATH}/overrule`,
  }),
};

/** @param named - by any node id that the source has had */
function sourceOf({ policyProgress, federation: { settings } }: Needs, named: SourceName): SourceStatus {
  const found = policyProgress.sources.consents
    .list()
    .find(
      (one) =>
        one.collection === named.collection && settings.currentId(one.source) === settings.currentId(named.source),
    );
  if (found === undefined) throw new OperationError("COPY_SOURCE_UNKNOWN", { collection: named.collection });
  return found;
}

function changeOf(needs: Needs, input: SourceName & { readonly id: string }): SourceChange {
  const { pending, declinedChanges } = sourceOf(needs, input);
  const change = [...pending, ...declinedChanges].find(({ id }) => id === input.id);
  if (change === undefined) throw new MirrorError("CONSENT_OUTDATED", { name: input.collection });
  return change;
}

function audited({ federation }: Needs, { collection, source }: SourceName, what: string) {
  const subject = `${collection}: ${what} ${federation.names.of(source)} (${source}), a source of copies`;
  return { action: "change-collection", collection, subject } as const;
}
