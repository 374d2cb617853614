/** What changing or removing a mirror, or consenting to a change of its owner, takes away or makes visible. */

import { mirroredCollection } from "../../../archive/collections/mirror-states.ts";
import { areAsStrict, rulesOf, stricterRules } from "../../../contract/collections/collection-rules.ts";
import type { MirrorStatus, PendingConsent } from "../../../contract/reports/mirror-status.ts";
import { localRulesOf, type MirrorSetting } from "../../../contract/settings/mirrors.ts";
import { MirrorError } from "../../../federation/mirrors/follow/errors.ts";
import type { PartnerEffect } from "../../../model/collections/effects.ts";
import type { Call, Previewed, Removal } from "../../../operations/operation.ts";
import { shownEffects } from "../../curate/change-previews/shown-effects.ts";
import { combined, erasedNote } from "../../curate/takedowns/content-effects.ts";
import type { Services } from "../../services.ts";

export type MirrorEffectNeeds = Pick<
  Services,
  "access" | "backups" | "collections" | "federation" | "mirrors" | "mirrorStates" | "settings" | "withdrawnPages"
>;

export async function changeEffects(needs: MirrorEffectNeeds, setting: MirrorSetting, call: Call): Promise<Previewed> {
  const { name, consent = {} } = setting;
  const before = localRulesOf(needs.mirrors.checkChange(setting).value);
  const after = localRulesOf(setting);
  // A consent in advance also accepts what is waiting.
  const waiting = [...(needs.mirrors.pendingOf(name) ?? []), ...needs.mirrors.declinedOf(name)];
  const accepted = waiting.filter(({ kind }) => kind !== "handover" && consent[kind] === true);
  const others = accepted.filter(({ kind }) => kind !== "opening");
  const opening = accepted.find((change) => change.kind === "opening");
  const all = await Promise.all(others.map(({ id }) => consentEffects(needs, { name, id }, call)));
  all.push(await openingEffects(needs, name, { setting, opening }, call.signal), {
    canUndo: true,
  });
  const inForce = needs.settings.get("collections", name)?.value;
  if (inForce === undefined) return combined(all);
  if (!areAsStrict({ ...before, access: after.access }, after)) {
    const rules = stricterRules(rulesOf(inForce), after);
    // Nobody here may know what a dark copy contains.
    const isReadable = needs.access.isReadable(call.caller, name);
    const loss = isReadable && (await needs.withdrawnPages.previewLoss(name, { rules }, call.signal));
    all.push({ ...loss, notes: [{ code: "future-captures" }], canUndo: true });
  }
  if (!areAsStrict(inForce, { ...inForce, access: after.access }))
    all.push({ notes: [{ code: "fewer-readers", subject: name }], canUndo: true });
  return combined(all);
}

interface Loosening {
  /** Replaces the holder's own rules. */
  readonly setting?: MirrorSetting;
  readonly opening: Extract<PendingConsent, { kind: "opening" }> | undefined;
}

async function openingEffects(
  needs: MirrorEffectNeeds,
  name: string,
  { setting, opening }: Loosening,
  signal: AbortSignal,
): Promise<Previewed> {
  const [state, before] = [needs.mirrorStates.all.get(name), needs.settings.get("collections", name)?.value];
  if (state === undefined || before?.mirror === undefined) return { canUndo: true };
  const next = {
    ...state,
    ...(setting && { localRules: localRulesOf(setting) }),
    ...(opening && { rules: opening.to, layers: [] }),
  };
  const after = mirroredCollection(name, next, setting ?? needs.settings.get("mirrors", name)?.value);
  const hasUncounted = opening !== undefined && opening.files + opening.pages > 0;
  return shownEffects(needs, { before, after, hasUncounted }, signal);
}

export async function removalEffects(
  needs: MirrorEffectNeeds,
  { name, files }: { readonly name: string; readonly files?: "keep" | "delete" },
  { caller, signal }: Call,
): Promise<Previewed> {
  const hasCollection = needs.mirrors.checkRemoval(name);
  if (!hasCollection) return { notes: [{ code: "entry-removed", subject: name }], canUndo: true };
  const { status } = await needs.mirrors.get(name, signal);
  if (files !== "delete")
    return { partners: atOthers(needs, status, "not-followed"), notes: [{ code: "mirror-kept" }], canUndo: true };
  // Nobody here may know what a dark copy contains.
  const totals = needs.access.isReadable(caller, name) ? (await needs.collections.totals()).get(name) : undefined;
  return {
    captures: totals?.captures ?? 0,
    files: status.files,
    bytes: status.bytes,
    partners: atOthers(needs, status, status.indexOnly === true ? "not-followed" : "loses-copy"),
    notes: [erasedNote(needs), { code: "collection-deleted", subject: name }],
    canUndo: false,
  };
}

export async function consentEffects(
  needs: MirrorEffectNeeds,
  { name, id }: { readonly name: string; readonly id: string },
  { signal }: Call,
): Promise<Previewed> {
  const { status } = await needs.mirrors.get(name, signal);
  const change = [...status.pending, ...(status.declined ?? [])].find((one) => one.id === id);
  if (change === undefined) throw new MirrorError("CONSENT_OUTDATED", { name });
  if (change.kind === "fewerCopies") return { notes: [{ code: "fewer-copies" }], canUndo: false };
  if (change.kind === "opening")
    return { ...(await openingEffects(needs, name, { opening: change }, signal)), canUndo: false };
  if (change.kind === "custodians") {
    const names = change.added.map((nodeId) => needs.federation.names.of(nodeId));
    return { notes: names.map((subject) => ({ code: "new-custodian", subject })), canUndo: false };
  }
  if (change.kind !== "deletions") return { canUndo: false };
  const partners = atOthers(needs, status, "loses-copy");
  const { files, bytes, replacement } = change;
  const replaced = replacement ? [{ code: "files-replaced", subject: String(replacement.files) } as const] : [];
  return { files, bytes, partners, notes: [...replaced, erasedNote(needs)], canUndo: false };
}

/** A consent in advance also accepts the deletions that are waiting. */
export function removedByChange(needs: MirrorEffectNeeds, { name, consent }: MirrorSetting): readonly Removal[] {
  return consent?.deletions === true ? removedByConsent(needs, { name }) : [];
}

export function removedByConsent(
  { mirrors }: MirrorEffectNeeds,
  { name, id }: { readonly name: string; readonly id?: string },
): readonly Removal[] {
  const waiting = [...(mirrors.pendingOf(name) ?? []), ...mirrors.declinedOf(name)];
  const deletes = waiting.some((change) => change.kind === "deletions" && (id ?? change.id) === change.id);
  return deletes ? [{ collection: name, files: "withdrawn" }] : [];
}

function atOthers(
  { federation }: MirrorEffectNeeds,
  { peer, holders }: MirrorStatus,
  effect: PartnerEffect["effect"],
): readonly PartnerEffect[] {
  const ids = new Set([peer, ...holders.map(({ nodeID }) => nodeID)].map((id) => federation.settings.currentId(id)));
  return [...ids].map((nodeId) => ({ nodeId, name: federation.names.of(nodeId), effect }));
}
