/** The operations on mirrors. Their service writes the audit log. */

import { isDeepStrictEqual } from "node:util";
import Type, { type Static } from "typebox";
import { NodeIdSchema } from "../../../contract/documents/documents.ts";
import { MissingReasonSchema, SyncTargetSchema } from "../../../contract/reports/federation-reports.ts";
import { MirrorOfferSchema, MirrorStatusSchema } from "../../../contract/reports/mirror-status.ts";
import { TransferProgressSchema } from "../../../contract/reports/transfer-progress.ts";
import { type MirrorSetting, MirrorSettingSchema } from "../../../contract/settings/mirrors.ts";
import type { ListedMirror } from "../../../federation/mirrors/follow/mirrors.ts";
import type { MirrorFiles } from "../../../federation/sync/mirrors/mirror-source.ts";
import { type Call, operationsWith } from "../../../operations/operation.ts";
import { Named, NoInput, NoResult, OwnerSchema } from "../../../operations/setting-operations.ts";
import type { Services } from "../../services.ts";
import { knownPeer } from "../peers/operations.ts";
import {
  changeEffects,
  consentEffects,
  type MirrorEffectNeeds,
  removalEffects,
  removedByChange,
  removedByConsent,
} from "./effects.ts";
import { withoutUnchangedRules } from "./shown-status.ts";

type Needs = Pick<Services, "federation" | "mirrors" | "mirrorFiles" | "settings">;
const operation = operationsWith<Needs, MirrorEffectNeeds>();

interface MirrorRow extends ListedMirror {
  readonly copying: MirrorFiles | undefined;
}

const TRANSFERS = { state: SyncTargetSchema.properties.state, reason: Type.Optional(MissingReasonSchema) };
const MirrorRowSchema = Type.Object({
  status: MirrorStatusSchema,
  entry: Type.Optional(
    Type.Object({ value: MirrorSettingSchema, owner: OwnerSchema }, { description: "Absent in the state `Removed`" }),
  ),
  copying: Type.Optional(
    Type.Object(
      {
        ...TRANSFERS,
        missingFiles: Type.Integer({ description: "Files that this archive should hold and lacks" }),
        missingBytes: Type.Integer(),
        filesElsewhere: Type.Integer({ description: "Files that are left to the other holders of a divided mirror" }),
        sources: Type.Array(Type.Object({ peer: NodeIdSchema, ...TRANSFERS })),
        progress: Type.Optional(TransferProgressSchema),
      },
      { description: "Absent while nothing can be copied" },
    ),
  ),
});
const Decision = Type.Object({
  ...Named.properties,
  id: Type.String({ maxLength: 1_000, description: "Id of a change in `pending` or `declined`" }),
});

const CHANGE = { role: "administrator", audit: "by-service" } as const;
const READING = { role: "administrator", audit: "read-only" } as const;
/** Every file of the mirror may have to be moved or deleted. */
const ALL_FILES_MS = 30 * 60_000;

const version = {
  key: "name",
  read: ({ settings }: Needs, { name }: Static<typeof Named>): MirrorSetting | undefined =>
    settings.get("mirrors", name)?.value,
} as const;

const RULES_STAY = "If `rules` is left out, it keeps its value. To lift them, send `{}`.";

function withRules({ settings }: Pick<Needs, "settings">, { rules: sent, ...setting }: MirrorSetting): MirrorSetting {
  const rules = sent ?? settings.get("mirrors", setting.name)?.value.rules ?? {};
  return Object.keys(rules).length === 0 ? setting : { ...setting, rules };
}

export const MIRROR_OPERATIONS = {
  "mirror-offers": operation({
    ...READING,
    summary: "The collections that a peer offers for mirroring",
    input: Type.Object({ peer: Type.String({ ...NodeIdSchema, description: "Node id of the peer" }) }),
    output: Type.Array(MirrorOfferSchema),
    run: async ({ federation, mirrors }, { peer }, { isLocal, signal }) =>
      mirrors.offers(isLocal ? peer : knownPeer(federation, peer).node_id, signal),
    http: {
      route: "GET /api/v1/peers/:nodeId/offers",
      params: { nodeId: "peer" },
      list: { name: "offers", keyOf: ({ owner, collection }) => `${owner}/${collection}` },
    },
  }),
  "mirror-list": operation({
    ...READING,
    summary: "All mirrors, with their status",
    input: NoInput,
    output: Type.Array(MirrorRowSchema),
    run: async (needs, _input, call) =>
      Promise.all((await needs.mirrors.list(call.signal)).map((mirror) => rowOf(needs, mirror, call))),
    http: { route: "GET /api/v1/mirrors", list: { name: "mirrors", keyOf: ({ status }) => status.name } },
  }),
  "mirror-show": operation({
    ...READING,
    summary: "One mirror, with its status and the changes that wait for consent",
    input: Named,
    output: MirrorRowSchema,
    run: (needs, { name }, call) => rowNamed(needs, name, call),
    version,
    http: "GET /api/v1/mirrors/:name",
  }),
  "mirror-save": operation({
    ...CHANGE,
    summary: "Create a mirror, or replace its settings",
    description: `\`peer\`, \`collection\` and \`indexOnly\` cannot change. ${RULES_STAY}`,
    input: MirrorSettingSchema,
    output: MirrorRowSchema,
    run: async (needs, sent, call) => {
      const setting = withRules(needs, sent);
      const isChange = !isDeepStrictEqual(version.read(needs, setting) ?? setting, setting);
      await needs.mirrors[isChange ? "change" : "add"](setting, call.author, call.signal);
      return rowNamed(needs, setting.name, call);
    },
    version,
    preview: async (needs, setting, call) =>
      needs.settings.get("mirrors", setting.name) === undefined
        ? { canUndo: true }
        : changeEffects(needs, withRules(needs, setting), call),
    removes: removedByChange,
    http: "PUT /api/v1/mirrors/:name",
    sentBack: { at: ["entry", "value"] },
  }),
  "mirror-add": operation({
    ...CHANGE,
    summary: "Create a mirror",
    description: "Fails if a different mirror has the name, or if the owner does not offer the collection.",
    input: MirrorSettingSchema,
    output: MirrorRowSchema,
    run: async (needs, setting, call) => {
      await needs.mirrors.add(setting, call.author, call.signal);
      return rowNamed(needs, setting.name, call);
    },
    version,
  }),
  "mirror-set": operation({
    ...CHANGE,
    summary: "Replace the settings of an existing mirror",
    description: RULES_STAY,
    input: MirrorSettingSchema,
    output: NoResult,
    run: (needs, setting, { author }) => needs.mirrors.change(withRules(needs, setting), author),
    version,
    preview: (needs, setting, call) => changeEffects(needs, withRules(needs, setting), call),
    removes: removedByChange,
  }),
  "mirror-remove": operation({
    ...CHANGE,
    summary: "Stop following a collection, and keep or delete its files",
    input: Type.Object({
      ...Named.properties,
      files: Type.Optional(
        Type.Enum(["keep", "delete"], { description: "Default: `keep`, under the owner's restrictions" }),
      ),
    }),
    output: NoResult,
    timeoutMs: ALL_FILES_MS,
    run: ({ mirrors }, { name, files = "keep" }, { author }) => mirrors.remove(name, files, author),
    version,
    preview: removalEffects,
    removes: ({ mirrors }, { name, files }) =>
      files === "delete" && mirrors.checkRemoval(name) ? [{ collection: name, files: "all" }] : [],
    http: "DELETE /api/v1/mirrors/:name",
  }),
  "mirror-consent": operation({
    ...CHANGE,
    summary: "Accept a change that the owner has made and that waits for consent",
    input: Decision,
    output: NoResult,
    timeoutMs: ALL_FILES_MS,
    run: ({ mirrors }, { name, id }, { author }) => mirrors.consent(name, id, author),
    preview: consentEffects,
    removes: removedByConsent,
    http: "POST /api/v1/mirrors/:name/consent",
  }),
  "mirror-decline": operation({
    ...CHANGE,
    summary: "Decline a change that the owner has made",
    description: "The owner is told. Consent remains possible.",
    input: Decision,
    output: NoResult,
    run: ({ mirrors }, { name, id }, { author }) => mirrors.decline(name, id, author),
    http: "POST /api/v1/mirrors/:name/decline",
  }),
  "mirror-adopt": operation({
    ...CHANGE,
    summary: "Make the mirror of a lost owner a collection of this archive",
    input: Named,
    output: NoResult,
    timeoutMs: ALL_FILES_MS,
    run: ({ mirrors }, { name }, { author, signal }) => mirrors.adopt(name, author, signal),
    version,
    http: "POST /api/v1/mirrors/:name/adoption",
  }),
};

async function rowNamed(needs: Needs, name: string, call: Call): Promise<MirrorRow> {
  return rowOf(needs, await needs.mirrors.get(name, call.signal), call);
}

async function rowOf({ mirrorFiles }: Needs, { status, entry }: ListedMirror, { isLocal }: Call): Promise<MirrorRow> {
  return { status: isLocal ? status : withoutUnchangedRules(status), entry, copying: await mirrorFiles(status.name) };
}
