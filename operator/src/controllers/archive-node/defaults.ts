/** Puts the chart's `archiveDefaults` into a spec, so that nothing that reads a spec needs to know them. Pure. */
import type { ArchiveDefaults, ArchiveNode, ArchiveNodeStatus, DefaultName } from "@archivestream/crds";
import { hasBackups } from "./destinations.ts";
import { DEFAULT_STORAGE_SIZE, type EffectiveNode } from "./effective.ts";
import type { ObservedState } from "./observed.ts";
import { largest } from "./volumes/volume-growth.ts";

type Spec = ArchiveNode["spec"];
type Storage = NonNullable<ArchiveDefaults["storage"]>;

/** The defaults that can change while an archive exists. */
export type LiveDefaults = Omit<ArchiveDefaults, "storage">;

const LIVE_DEFAULTS = ["resources", "backup", "login", "notifications", "browser", "networkPolicy"] as const;

export interface Defaulted {
  readonly spec: Spec;
  readonly fromDefaults: readonly DefaultName[];
}

/** An ArchiveNode whose spec may have the chart's defaults. */
export type DefaultedNode = ArchiveNode & Partial<Pick<Defaulted, "fromDefaults">>;

/**
 * The defaults that the spec neither declines nor replaces, whether or not they are set. Nothing is mixed: a default
 * gives no roles at the archive's own provider, and deletes no backups in its own bucket.
 */
export function inheritedNames(spec: Spec): readonly (keyof LiveDefaults)[] {
  // A further rule of its own must not open an archive to everybody.
  const own = { ...spec, backup: hasBackups(spec) || undefined, networkPolicy: spec.networkPolicy?.from };
  const hasOwn = (name: keyof LiveDefaults) => own[name] !== undefined;
  return LIVE_DEFAULTS.filter((name) => !hasOwn(name) && spec.ignoreDefaults?.includes(name) !== true);
}

export function withLiveDefaults(spec: Spec, defaults: LiveDefaults): Defaulted {
  const fromDefaults = inheritedNames(spec).filter((name) => defaults[name] !== undefined);
  const fields = fromDefaults.map((name) => [name, { ...defaults[name], ...spec[name] }] as const);
  return { spec: { ...spec, ...Object.fromEntries(fields) }, fromDefaults };
}

/** @param observed - an archive keeps the size and class that it was created with */
export function withDefaults(
  { spec: written, status }: ArchiveNode,
  defaults: ArchiveDefaults,
  observed: Pick<ObservedState, "statefulSet" | "claims">,
): Defaulted {
  const { spec, fromDefaults } = withLiveDefaults(written, defaults);
  const offered = written.ignoreDefaults?.includes("storage") === true ? {} : (defaults.storage ?? {});
  const { size = DEFAULT_STORAGE_SIZE, className } = existingStorage(observed, status) ?? offered;
  const taken: Storage = {
    ...(written.storage?.size === undefined && { size }),
    ...(written.storage?.className === undefined && className !== undefined && { className }),
  };
  const wasInherited = status?.effective?.fromDefaults?.includes("storage") === true;
  const isInherited = (["size", "className"] as const).some(
    (name) => taken[name] !== undefined && (wasInherited || taken[name] === offered[name]),
  );
  return {
    spec: { ...spec, storage: { ...written.storage, ...taken } },
    fromDefaults: isInherited ? [...fromDefaults, "storage"] : fromDefaults,
  };
}

/** While the StatefulSet is replaced, the status has its values. Retained claims are all that a deleted archive left. */
function existingStorage(
  { statefulSet, claims }: Pick<ObservedState, "statefulSet" | "claims">,
  status: ArchiveNodeStatus | undefined,
): { readonly size?: string | number | undefined; readonly className?: string | undefined } | undefined {
  if (statefulSet !== undefined) return statefulSet.claim;
  // A StatefulSet has existed if pods were available, or if there are claims.
  const wasAvailable = status?.conditions?.some(({ type, status: is }) => type === "Available" && is === "True");
  if (status?.effective?.storage !== undefined && (wasAvailable === true || claims.length > 0))
    return status.effective.storage;
  const [first] = claims;
  return first && { size: largest(claims.map(({ requested }) => requested)), className: first.className || undefined };
}

/** The Secrets that these defaults name for this spec. */
export function inheritedSecrets(spec: Spec, defaults: LiveDefaults): readonly string[] {
  const { backup, login, notifications: { webhook, email } = {} } = defaults;
  const references = {
    resources: [],
    backup: [backup?.destinationRef],
    login: [login?.secretRef],
    notifications: [webhook?.secretRef, email?.secretRef],
    browser: [],
    networkPolicy: [],
  };
  return inheritedNames(spec).flatMap((name) => references[name].flatMap((reference) => reference?.name ?? []));
}

/** Removing a role is a restriction, so it does not wait for the archive's turn. */
export function withoutRemovedRoles(held: LiveDefaults, { login: next }: LiveDefaults): LiveDefaults {
  const { login } = held;
  if (login?.roles === undefined || (next !== undefined && next.issuer !== login.issuer)) return held;
  const roles = login.roles.filter(({ role, group, collection }) =>
    next?.roles?.some((rule) => rule.role === role && rule.group === group && rule.collection === collection),
  );
  return { ...held, login: { ...login, roles } };
}

/** For `status.effective`. */
export function effectiveValues({ spec, resources, storage }: EffectiveNode): ArchiveDefaults {
  const { login, notifications, browser } = spec;
  const { request: _request, restore: _restore, supersede: _supersede, ...backup } = spec.backup ?? {};
  const { className } = storage;
  return {
    resources,
    // The schema accepts a negative size as a number, but not as text.
    storage: { size: spec.storage?.size ?? storage.size, ...(className !== undefined && { className }) },
    ...(hasBackups(spec) && { backup }),
    ...(login && { login }),
    ...(notifications && { notifications }),
    ...(browser?.mode && { browser: { mode: browser.mode } }),
  };
}

/** For messages: where the user finds a field, such as `spec.login.secretRef`. That is the chart if it is inherited. */
export function fieldOrigin(field: string, { fromDefaults = [] }: DefaultedNode): string {
  const isInherited = fromDefaults.some((name) => name !== "storage" && field.startsWith(`spec.${name}.`));
  return isInherited ? `the chart's archiveDefaults${field.slice("spec".length)}` : field;
}
