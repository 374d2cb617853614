/** Describes a change of an owner that needs consent, with exactly what it would do. Pure. */

import { areClosed, type CollectionRules } from "../../../contract/collections/collection-rules.ts";
import { type MirrorStatus, mayDeleteLastCopy, type PendingConsent } from "../../../contract/reports/mirror-status.ts";
import { DAY_SECONDS } from "../../../contract/time-units.ts";
import type { Detail } from "../../../web/ui/details.ts";
import { urlText } from "../../../web/ui/elements.ts";
import { html, type Part } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { mirrorPath } from "../../../web/ui/paths.ts";
import { TEXTS as COLLECTION_TEXTS } from "../../curate/collection-settings/pages.ts";
import type { Choice, Decision } from "../../operate/decisions/decision.ts";
import { type MirrorNames, partiesOf } from "./finding-items.ts";
import { MIRROR_TEXTS } from "./forms.ts";

/** Who asks, about what, and the operations that answer. */
export interface Asked extends Pick<Decision, "subject" | "path"> {
  readonly parties: ReturnType<typeof partiesOf>;
  readonly operations: Readonly<Record<"accept" | "decline", string>>;
  /** Without the id of the change. */
  readonly input: Choice["input"];
}

export function consentDecision(
  status: MirrorStatus,
  change: PendingConsent,
  names: MirrorNames,
  language: Language,
): Decision {
  const { name, reason } = status;
  const path = mirrorPath(name);
  const parties = partiesOf(status, names, language);
  const operations = { accept: "mirror-consent", decline: "mirror-decline" };
  const asked = { subject: names.titleOf(status), path, parties, operations, input: { name } };
  const decision = changeDecision(asked, change, names.peerName, language);
  // The change is then also why the mirror is closed.
  const isCause =
    (change.kind === "deletions" && (reason === "deleted" || reason === "trashed")) ||
    (change.kind === "handover" && reason === "new-owner");
  if (!isCause) return decision;
  return {
    ...decision,
    happened: MIRROR_TEXTS[language].findings[reason](...parties),
    replaces: (one) => one.path === path && (one.code === "consent-needed" || one.code === "mirror-not-following"),
  };
}

/** For the owner of a mirror, and for the source of a policy's copies. */
export function changeDecision(
  { subject, path, parties, operations, ...asked }: Asked,
  change: PendingConsent,
  peerName: MirrorNames["peerName"],
  language: Language,
): Decision {
  const { consent: t, lastCopy } = MIRROR_TEXTS[language];
  const { kind, id } = change;
  const input = { ...asked.input, id };
  const isDestructive = kind === "deletions";
  return {
    kind: `consent-${kind}`,
    subject,
    path,
    happened: t.happened[eventOf(change)](...parties),
    details: detailsOf(change, peerName, language),
    follows: mayDeleteLastCopy(change) ? html`${t.follows[kind]} <strong>${lastCopy}</strong>` : t.follows[kind],
    choices: [
      {
        name: "accept",
        label: isDestructive ? t.erase : t.accept,
        operation: operations.accept,
        input,
        isDestructive,
        ...(isDestructive && { question: "erase" }),
      },
      { name: "decline", label: t.decline, operation: operations.decline, input },
    ],
    replaces: (one) => one.path === path && one.code === "consent-needed",
  };
}

function eventOf(change: PendingConsent): PendingConsent["kind"] | "fromTrash" | "mayBeLost" | "reopening" {
  if (change.kind !== "opening") return change.kind;
  if (change.mayBeLost === true) return "mayBeLost";
  if (change.fromTrash === true) return "fromTrash";
  return areClosed(change.from) ? "reopening" : "opening";
}

function detailsOf(change: PendingConsent, peerName: MirrorNames["peerName"], language: Language): readonly Detail[] {
  const { consent: t, size } = MIRROR_TEXTS[language];
  const archive = (nodeId: string) => html`<bdi>${peerName(nodeId)}</bdi>: ${urlText(nodeId)}`;
  switch (change.kind) {
    case "deletions":
      return [
        {
          line: size(change.files, change.bytes),
          items: mayDeleteLastCopy(change) ? change.examples.map(urlText) : [],
        },
        ...replacementDetails(change, language),
      ];
    case "fewerCopies":
      return (["from", "to"] as const).map((side) => {
        const { minCopies, targetCopies, maxCopies } = change[side];
        return `${t[side]}: ${t.copies(minCopies, targetCopies, maxCopies)}`;
      });
    case "opening": {
      const { pages, restrictedFiles = 0 } = change;
      const files = change.files - restrictedFiles;
      return [
        ...differences(change.from, change.to, language),
        ...(pages + files > 0 ? [t.ended(pages, files)] : []),
        ...(restrictedFiles > 0 ? [t.restricted(restrictedFiles)] : []),
        ...change.examples.map(urlText),
      ];
    }
    case "handover":
      return [archive(change.peer)];
    case "custodians":
      return change.added.map(archive);
  }
}

function replacementDetails(
  { files, replacement }: Extract<PendingConsent, { kind: "deletions" }>,
  language: Language,
): readonly Detail[] {
  if (replacement === undefined) return [];
  const { consent: t } = MIRROR_TEXTS[language];
  return [
    replacement.files === files ? t.allReplaced(files) : t.someReplaced(replacement.files),
    t.keptCaptures(replacement.keptCaptures),
    {
      line: t.erasedCaptures(replacement.erasedCaptures),
      items: [...replacement.addresses.map(urlText), ...(replacement.hasMoreAddresses ? [t.moreAddresses] : [])],
    },
  ];
}

function differences(from: CollectionRules, to: CollectionRules, language: Language): readonly Part[] {
  const { consent: t, labels } = MIRROR_TEXTS[language];
  const levels = COLLECTION_TEXTS[language].readers;
  const days = ({ embargoSeconds }: CollectionRules) => t.days(Math.ceil(embargoSeconds / DAY_SECONDS));
  const changed = (label: string, before: string, after: string): readonly string[] => {
    // No person has chosen the rules of a closed mirror.
    if (areClosed(from)) return [`${label}: ${after}`];
    return before === after ? [] : [`${label}: ${t.instead(after, before)}`];
  };
  const only = (title: string, one: CollectionRules, other: CollectionRules): readonly Part[] => {
    const shared = new Set(linesOf(other));
    return linesOf(one).flatMap((line) => (shared.has(line) ? [] : html`${title}: ${urlText(line)}`));
  };
  return [
    ...changed(labels.access, levels[from.access], levels[to.access]),
    ...changed(labels.embargo, days(from), days(to)),
    ...only(t.removedRules, from, to),
    ...only(t.addedRules, to, from),
  ];
}

function linesOf({ exclude, visibilityRules = [] }: CollectionRules): readonly string[] {
  return [...exclude.map((address) => `exclude ${address}`), ...visibilityRules];
}
