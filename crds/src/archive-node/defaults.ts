/** The fields of an ArchiveNode for which the operator can have defaults, and how an archive declines them. */
import Type, { type Static, type TSchema } from "typebox";
import type { DeepReadonly } from "../kind.ts";
import { enumOf, object, set } from "../schema/structure.ts";
import { login } from "./login.ts";
import { networkPolicy } from "./network.ts";
import { notifications } from "./notifications.ts";
import { backup, storage } from "./storage.ts";
import { browser, resources } from "./workload.ts";

const DEFAULT_NAMES = ["resources", "storage", "backup", "login", "notifications", "browser", "networkPolicy"] as const;

export const defaultName = enumOf({ description: "A value of the chart's `archiveDefaults`." }, DEFAULT_NAMES);

export const ignoreDefaults = set(
  {
    description: "Values of the chart's `archiveDefaults` that do not apply to this archive.",
    absent: "Each applies, unless the spec has a value of its own.",
  },
  defaultName,
  { maxItems: DEFAULT_NAMES.length },
);

/** A copy without what concerns only a spec: its rules, and the meaning of absent fields. */
function asValue<S extends TSchema>(schema: S): S {
  const isKept = (keyword: string) => keyword !== "x-cel" && keyword !== "x-absent";
  return JSON.parse(JSON.stringify(schema, (keyword, value: unknown) => (isKept(keyword) ? value : undefined))) as S;
}

const { size, className } = storage.properties;
/** Requests concern one archive. */
const { request: _request, restore: _restore, supersede: _supersede, ...backupPolicy } = backup.properties;

/** For the chart's `archiveDefaults`, and for `status.effective`. */
export const DEFAULT_FIELDS = {
  resources: asValue(resources),
  storage: asValue(Type.Object({ size, className }, { description: "Size and class of the volumes." })),
  backup: asValue(Type.Object(backupPolicy, { description: "Destination, schedule and retention of backups." })),
  login: asValue(login),
  notifications: asValue(notifications),
  browser: asValue(Type.Object({ mode: browser.properties.mode }, { description: "When browser pods run." })),
};

/** The status leaves it out, because the definition must fit into the annotation of a client-side apply. */
const defaultSources = asValue(
  Type.Object({ from: networkPolicy.properties.from }, { description: "Who may connect to the pods." }),
);

export const ArchiveDefaultsSchema = object(
  { description: "Defaults of all archives." },
  { optional: { ...DEFAULT_FIELDS, networkPolicy: defaultSources } },
);

export type ArchiveDefaults = DeepReadonly<Static<typeof ArchiveDefaultsSchema>>;
export type DefaultName = (typeof DEFAULT_NAMES)[number];
