/** The commands about mirrors. The service writes their entries in the audit log. */
import Type, { type Static } from "typebox";
import { NodeIdSchema } from "../../contract/documents.ts";
import type { MirrorOffer } from "../../contract/mirror-status.ts";
import { MirrorSettingSchema } from "../../contract/settings/mirrors.ts";
import type { ListedMirror, Mirrors } from "../../federation/mirrors/follow/mirrors.ts";
import type { MirrorFiles } from "../../federation/sync/mirrors/mirror-source.ts";

export interface MirrorContext {
  /** @throws {Error} for a stopped node */
  readonly mirrors: () => Mirrors;
  readonly mirrorFiles: (name: string) => Promise<MirrorFiles | undefined>;
}

export interface MirrorRow extends ListedMirror {
  /** Absent while nothing can be copied. */
  readonly copying: MirrorFiles | undefined;
}

const Named = Type.Object({ name: Type.String({ maxLength: 1_000 }) });
const Decision = Type.Object({ ...Named.properties, id: Type.String({ maxLength: 1_000 }) });

export const MIRROR_SCHEMAS = {
  "mirror-offers": Type.Object({ peer: NodeIdSchema }),
  "mirror-add": MirrorSettingSchema,
  "mirror-set": MirrorSettingSchema,
  "mirror-list": Type.Object({}),
  "mirror-show": Named,
  "mirror-consent": Decision,
  "mirror-decline": Decision,
  "mirror-adopt": Named,
  "mirror-remove": Type.Object({ ...Named.properties, files: Type.Enum(["keep", "delete"]) }),
} as const;

export interface MirrorResults {
  readonly "mirror-offers": readonly MirrorOffer[];
  readonly "mirror-add": ListedMirror;
  readonly "mirror-set": null;
  readonly "mirror-list": readonly MirrorRow[];
  readonly "mirror-show": MirrorRow;
  readonly "mirror-consent": null;
  readonly "mirror-decline": null;
  readonly "mirror-adopt": null;
  readonly "mirror-remove": null;
}

type Run<C extends keyof MirrorResults> = (
  context: MirrorContext,
  params: Static<(typeof MIRROR_SCHEMAS)[C]>,
  signal: AbortSignal,
) => Promise<MirrorResults[C]>;

const noResult = (): null => null;

export const MIRROR_COMMANDS: { readonly [C in keyof MirrorResults]: Run<C> } = {
  "mirror-offers": async ({ mirrors }, { peer }, signal) => mirrors().offers(peer, signal),
  "mirror-add": async ({ mirrors }, setting, signal) => {
    await mirrors().add(setting, "", signal);
    return mirrors().get(setting.name, signal);
  },
  "mirror-set": async ({ mirrors }, setting) => mirrors().change(setting, "").then(noResult),
  "mirror-list": async (context, _params, signal) =>
    Promise.all((await context.mirrors().list(signal)).map((mirror) => rowOf(context, mirror))),
  "mirror-show": async (context, { name }, signal) => rowOf(context, await context.mirrors().get(name, signal)),
  "mirror-consent": async ({ mirrors }, { name, id }) => mirrors().consent(name, id, "").then(noResult),
  "mirror-decline": async ({ mirrors }, { name, id }) => mirrors().decline(name, id, "").then(noResult),
  "mirror-adopt": async ({ mirrors }, { name }, signal) => mirrors().adopt(name, "", signal).then(noResult),
  "mirror-remove": async ({ mirrors }, { name, files }) => mirrors().remove(name, files, "").then(noResult),
};

async function rowOf({ mirrorFiles }: MirrorContext, mirror: ListedMirror): Promise<MirrorRow> {
  return { ...mirror, copying: await mirrorFiles(mirror.status.name) };
}
