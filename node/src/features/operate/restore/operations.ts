/** The operations that rebuild this archive's collections from their mirrors, and undo deletions. */

import Type from "typebox";
import { CodedError } from "../../../contract/coded-error.ts";
import { Sha256Hex } from "../../../contract/cryptography/sha256.ts";
import { PASSPHRASE_CHARS } from "../../../contract/identity/identity-export.ts";
import { GROUP_LIMITS } from "../../../contract/settings/groups.ts";
import { RecoverableSchema, RecoveredSchema, RestoreStatusSchema } from "../../../model/collections/restore-status.ts";
import { OperationError } from "../../../operations/errors.ts";
import { type Call, operationsWith, type Previewed } from "../../../operations/operation.ts";
import { NoInput } from "../../../operations/setting-operations.ts";
import { shownEffects } from "../../curate/change-previews/shown-effects.ts";
import { TypedName } from "../../curate/collection-settings/schemas.ts";
import { atHolders, combined, ofWithdrawnFile } from "../../curate/takedowns/content-effects.ts";
import type { Services } from "../../services.ts";
import { checkNotErased, type ErasedNeeds, type ReasonNeeds, recoveryEffects } from "./recovery-effects.ts";

type Needs = ErasedNeeds & Pick<Services, "access" | "recovery" | "identityExports" | "lastingWarnings" | "nodeId">;
type PreviewNeeds = Needs &
  ReasonNeeds &
  Pick<Services, "collectionHolders" | "copies" | "collectionList" | "inheritedRules" | "withdrawnPages">;
const operation = operationsWith<Needs, PreviewNeeds>();

const PATH = "/api/v1/collection-restores";
export const KEY_FILE_BYTES = 60_000;
const OfCollection = Type.Object({ name: TypedName });
/** The kinds of errors that concern the mirror or the key file, and not this archive. */
const REFUSALS: ReadonlySet<string> = new Set([
  "RecordError",
  "PeerError",
  "PeerSettingsError",
  "GroupError",
  "IdentityError",
  "KeyExportError",
]);

function refuse(error: unknown): never {
  const isRefusal = error instanceof CodedError && REFUSALS.has(error.name);
  throw isRefusal ? new OperationError("REFUSED", { message: error.message }) : error;
}

/** For a collection that waits for no files. It is refused if its restore has not come that far. */
async function checkEnded({ access, recovery }: Needs, name: string, { caller, signal }: Call): Promise<void> {
  if ((await recovery.status(signal)).some(({ collection }) => collection === name))
    throw new OperationError("BAD_COLLECTION_CHANGE", { problem: `no restore of "${name}" is waiting for files` });
  access.manageable(caller, name);
}

function withdrawnAtMirrors(needs: PreviewNeeds, name: string, files: number): Previewed {
  if (files === 0) return { canUndo: true };
  const partners = atHolders(needs, name, ofWithdrawnFile);
  return { partners, notes: [{ code: "withdrawn-at-mirrors", subject: String(files) }], canUndo: false };
}

export const RESTORE_OPERATIONS = {
  "collection-restores": operation({
    summary: "The collections whose recovery, or restore from mirrors, has not finished",
    input: NoInput,
    output: Type.Array(RestoreStatusSchema),
    role: "administrator",
    run: ({ recovery }, _input, { signal }) => recovery.status(signal),
    audit: "read-only",
    http: { route: `GET ${PATH}`, list: { name: "restores", keyOf: ({ collection }) => collection } },
  }),
  "identity-import": operation({
    summary: "Give a new, empty archive the exported identity of a lost one",
    description: "It is refused once the archive has files, peers, groups, a bucket or backups, and in Kubernetes.",
    input: Type.Object({
      key: Type.String({ maxLength: KEY_FILE_BYTES, description: "The text of the exported file" }),
      passphrase: Type.String({ maxLength: PASSPHRASE_CHARS.max }),
    }),
    output: Type.Boolean({ description: "Whether the node id has changed" }),
    role: "administrator",
    run: ({ identityExports }, { key, passphrase }) => identityExports.import(key, passphrase).catch(refuse),
    audit: (_input, hasChanged, { nodeId }) =>
      hasChanged ? { action: "import-identity", subject: nodeId() } : undefined,
  }),
  "collection-restore": operation({
    summary: "Trust a mirror, and restore the collections that it keeps for this archive",
    description:
      "It ends when their settings are back, and this archive is in the groups that still list it. The files follow. What was deleted stays deleted, and a collection that cannot be restored makes it fail after the others have begun.",
    input: Type.Object({
      address: Type.String({ maxLength: 2048, description: "Base URL of the mirror's archive" }),
      nodeId: Type.Optional(Type.String({ maxLength: 200, description: "The node id that it must have" })),
      space: Type.Optional(
        Type.Integer({
          minimum: 0,
          maximum: Number.MAX_SAFE_INTEGER,
          description: "Bytes to offer to other members, divided equally among the rejoined groups. Default: 0",
        }),
      ),
      approve: Type.Optional(
        Type.Array(Sha256Hex, {
          maxItems: GROUP_LIMITS.members,
          description: "Node ids of members to approve, besides those that its records show as approved",
        }),
      ),
    }),
    output: Type.Array(Type.String(), { description: "The collections that the mirrors keep" }),
    role: "administrator",
    // It reads the list of files of every collection.
    timeoutMs: 30 * 60_000,
    run: async ({ recovery, lastingWarnings }, mirror, { author, signal }) => {
      const collections = await recovery.restoreFrom(mirror, author, signal).catch(refuse);
      if (collections.length > 0) await lastingWarnings.dismiss("volume-lost");
      return collections;
    },
    audit: "by-service",
    http: `POST ${PATH}`,
  }),
  "collection-recoverable": operation({
    summary: "The deleted collections and withdrawn files that the trash, backups or mirrors may still keep",
    input: NoInput,
    output: Type.Array(RecoverableSchema),
    role: "administrator",
    timeoutMs: 2 * 60_000,
    run: ({ recovery }, _input, { signal }) => recovery.recoverable(signal),
    audit: "read-only",
    http: { route: "GET /api/v1/recoverable", list: { name: "collections", keyOf: ({ collection }) => collection } },
  }),
  "collection-recover": operation({
    summary: "Get a deleted collection, or withdrawn files, back from the trash, backups or mirrors",
    description: `It ends when the settings are back. \`GET ${PATH}\` lists the collection until its files are, too.`,
    input: Type.Object({
      ...OfCollection.properties,
      files: Type.Optional(
        Type.Array(Sha256Hex, {
          minItems: 1,
          maxItems: 1_000,
          description: "Default: the collection, which is deleted",
        }),
      ),
    }),
    output: RecoveredSchema,
    role: "administrator",
    timeoutMs: 30 * 60_000,
    run: async (needs, wanted, { author, signal }) => {
      await checkNotErased(needs, wanted);
      return needs.recovery.recover(wanted, author, signal).catch(refuse);
    },
    preview: recoveryEffects,
    audit: "by-service",
    http: { route: "POST /api/v1/collections/:name/recovery", status: 202 },
  }),
  "collection-end-restore": operation({
    summary: "Stop waiting for the files of a collection that no mirror has",
    input: OfCollection,
    output: Type.Boolean({ description: "Whether it was waiting" }),
    role: "administrator",
    run: async (needs, { name }, call) => {
      if (await needs.recovery.end(name)) return true;
      await checkEnded(needs, name, call);
      return false;
    },
    preview: async (needs, { name }, call) => {
      const ending = await needs.recovery.previewEnd(name, call.signal);
      if (ending === undefined) return checkEnded(needs, name, call).then(() => ({ canUndo: true }));
      // They are not trusted, so they lose their place in the record.
      const partners = ending.holders.map((holder) => ({ ...holder, collection: name, effect: "loses-copy" as const }));
      return combined([
        { partners, notes: [{ code: "restore-ended", subject: name }], canUndo: true },
        withdrawnAtMirrors(needs, name, ending.files),
      ]);
    },
    audit: ({ name }, isEnded) =>
      isEnded
        ? { action: "change-collection", collection: name, subject: `${name}: its restore from mirrors was ended` }
        : undefined,
    http: { route: `DELETE ${PATH}/:name`, status: 204 },
  }),
  "collection-reopen": operation({
    summary: "Reopen a closed collection with its present settings, without waiting for later records of holders",
    input: OfCollection,
    output: Type.Boolean({ description: "Whether it was closed" }),
    role: "administrator",
    run: ({ access, recovery }, { name }, { caller, author }) =>
      recovery.reopen(access.manageable(caller, name).name, author),
    preview: async (needs, { name }, { caller, signal }) => {
      const before = needs.access.manageable(caller, name);
      const files = await needs.recovery.previewReopening(before.name, signal);
      if (files === undefined) return { canUndo: true };
      const after = needs.inheritedRules.restricting(needs.collectionList.asWritten(before));
      return combined([
        await shownEffects(needs, { before, after }, signal),
        { notes: [{ code: "settings-apply", subject: name }], canUndo: false },
        withdrawnAtMirrors(needs, name, files),
      ]);
    },
    audit: "by-service",
    http: { route: "POST /api/v1/collections/:name/reopen", status: 204 },
  }),
};
