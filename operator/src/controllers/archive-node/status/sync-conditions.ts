/** The conditions `TrustSynced` and `ConfigSynced`: whether the pods have confirmed what the spec asks for. Pure. */

import type { ArchiveNodeStatus } from "@archivestream/crds";
import type { AdminStatus } from "@archivestream/node/contract";
import type { Document, Documents } from "../../../documents/issued-documents.ts";
import type { SourceProblem } from "../../../model/authorities.ts";
import type { EffectiveNode } from "../effective.ts";
import type { ObservedState } from "../observed.ts";
import { podResponses, primaryResponse } from "../observed.ts";
import type { RedisFinding } from "../references/redis-secrets.ts";
import { invalidEntriesMessage } from "./blocked.ts";
import { isAnyPodAwaited, podInDoubt } from "./silent-pods.ts";
import { type Decision, storedOrPending, verdict } from "./verdict.ts";

/** What became of the restrictions of a spec that could not be applied. */
export interface Restrictions {
  /** Why the pods cannot get them. */
  readonly failure?: string;
}

export interface SyncInput {
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
  /** The documents last issued to the node; undefined if this process has issued none. */
  readonly documents: Documents | undefined;
  readonly settings?: Pick<Document, "sequence" | "digest"> | undefined;
  /** Absent if the node cannot have peers. */
  readonly peering?: { readonly trustProblem: Decision<"TrustSynced"> | undefined } | undefined;
  /** Claims that `spec.ingest` references but that do not exist. */
  readonly missingClaims?: readonly string[];
  /** Absent when the node has no Redis. */
  readonly redis?: RedisFinding | undefined;
  /** What is wrong with other Secrets and ConfigMaps that the pods use. */
  readonly unresolved?: readonly SourceProblem[];
  /** The archive keeps the pods of a previous operator release until its turn in the rollout. */
  readonly keepsPods?: boolean;
  /** Present only if the spec could not be applied. */
  readonly restrictions?: Restrictions | undefined;
  /** Only for a suspended node: the digests of what its pods would get otherwise. */
  readonly withheld?: Readonly<Record<DocumentName | "config", string>> & { readonly settings: string | undefined };
  /** The value currently stored in the status. */
  readonly storedTrust?: ArchiveNodeStatus["trust"] | undefined;
  readonly storedFederation?: ArchiveNodeStatus["federation"] | undefined;
}

type DocumentName = "trust" | "federation";

/** Found without a report of a pod, and before the documents are compared. */
const SPEC_PROBLEMS = ["SecretNotFound", "SecretInvalid", "ClaimNotFound", "TooManyEntries", "NoAuthority"] as const;

const RESUME = "set spec.suspend to false to deliver them";

export const TRUST_UNREADABLE = verdict(
  "TrustSynced",
  "Unknown",
  "Pending",
  "the allow lists or CA bundles cannot be read, so changes of peers are not in effect; see the operator's log",
);

export function trustCondition(input: SyncInput): Decision {
  const { withheld, peering } = input;
  const behind = withheld && podWhere(input, ({ trust }) => trust.digest !== withheld.trust);
  if (behind !== undefined)
    return verdict(
      "TrustSynced",
      "False",
      "Suspended",
      `blocks and other changes of trust are not in effect at pod ${behind}; ${RESUME}`,
    );
  if (peering?.trustProblem !== undefined) return peering.trustProblem;
  return documentCondition("TrustSynced", input, "trust");
}

export function configCondition(input: SyncInput): Decision {
  const known = withheldChanges(input) ?? pendingEntries(input) ?? missingReference(input);
  if (known !== undefined) return known;
  const synced = documentCondition("ConfigSynced", input, "federation");
  if ("keep" in synced || synced.status === "False" || synced.reason === "Pending") return synced;
  // What the other pods report is known, even if one is in doubt.
  return staleConfig(input) ?? ineffectiveEntries(input) ?? synced;
}

function withheldChanges(input: SyncInput): Decision | undefined {
  const { withheld } = input;
  if (withheld === undefined) return undefined;
  const behind = podWhere(input, (status) => {
    const { digest = withheld.settings } = status.settings.document ?? {};
    return (
      status.configDigest !== withheld.config ||
      status.federation.digest !== withheld.federation ||
      digest !== withheld.settings
    );
  });
  if (behind === undefined) return undefined;
  const message = `changes of the spec and of policies, including restrictions, are not in effect at pod ${behind}; ${RESUME}`;
  return verdict("ConfigSynced", "False", "Suspended", message);
}

function laggingSettings({ observed, settings }: SyncInput): Decision | undefined {
  for (const { pod, report } of podResponses(observed)) {
    const held = report.status.settings.document;
    if (held === undefined || settings === undefined) continue;
    if (held.digest === settings.digest && held.missingSeedLists.length === 0) continue;
    if (report.refused?.includes("settings"))
      return verdict("ConfigSynced", "False", "DocumentRefused", refusedMessage(pod, "settings"));
    const message = `pod ${pod} has not applied sequence ${settings.sequence} of the settings yet`;
    return verdict("ConfigSynced", "False", "Propagating", message);
  }
  return undefined;
}

function staleConfig(input: SyncInput): Decision | undefined {
  const { documents, restrictions } = input;
  if (documents === undefined || input.keepsPods) return undefined;
  const stale = podWhere(input, ({ configDigest }) => configDigest !== documents.configDigest);
  if (stale === undefined) return undefined;
  if (restrictions !== undefined) {
    const message = `pod ${stale} runs the last configuration that could be applied, with the restrictions of spec.collections and spec.login; see the Stalled condition`;
    return verdict("ConfigSynced", "False", "SpecNotApplied", message);
  }
  const next =
    input.node.updateStrategy === "OnDelete"
      ? "; delete it, because updateStrategy is OnDelete"
      : " and is being replaced";
  const message = `pod ${stale} runs an older configuration${next}`;
  return verdict("ConfigSynced", "False", "Propagating", message);
}

/** For pods that have all that the operator could give them. */
function ineffectiveEntries(input: SyncInput): Decision | undefined {
  const { node, observed } = input;
  const invalid = invalidEntriesMessage(node);
  if (invalid !== undefined) return verdict("ConfigSynced", "False", "EntriesInvalid", invalid);
  // A read replica may not have a new collection yet.
  const problems = primaryResponse(node, observed)?.status.settings.problems ?? [];
  return problems.length === 0 ? undefined : verdict("ConfigSynced", "False", "EntriesInvalid", problems.join("; "));
}

/** Says why the restrictions of a spec that could not be applied are not in effect. */
export function restrictionsWarning({ restrictions: { failure } = {} }: SyncInput): string | undefined {
  return failure && `new restrictions in spec.collections and spec.login are not in effect: ${failure}`;
}

/** Whether pods lack restrictions or the settings document. */
export function pendingEntries(input: SyncInput): Decision | undefined {
  const warning = restrictionsWarning(input);
  return warning === undefined
    ? laggingSettings(input)
    : verdict("ConfigSynced", "False", "RestrictionsPending", warning);
}

function missingReference({ redis, missingClaims: [claim] = [], unresolved = [] }: SyncInput): Decision | undefined {
  if (redis?.problem !== undefined) {
    const { reason, message } = redis.problem;
    return verdict("ConfigSynced", "False", reason, `${message}; until then the archive works without Redis`);
  }
  if (claim !== undefined) {
    const message = `claim ${claim}, which the spec names, does not exist; create it, or correct claimName; until then the pods run without it`;
    return verdict("ConfigSynced", "False", "ClaimNotFound", message);
  }
  const [first] = unresolved;
  return first && verdict("ConfigSynced", "False", first.reason, unresolved.map(({ message }) => message).join("; "));
}

/** @returns the name of the first pod whose report meets the condition */
function podWhere({ observed }: SyncInput, holds: (status: AdminStatus) => boolean): string | undefined {
  return podResponses(observed).find(({ report }) => holds(report.status))?.pod;
}

function documentCondition(type: "TrustSynced" | "ConfigSynced", input: SyncInput, name: DocumentName): Decision {
  const { node, observed } = input;
  if (observed.pods.length === 0 && node.replicas === 0) return verdict(type, "True", "NoPods", "no pod runs");
  const document = input.documents?.[name];
  const ruledOut = node.spec.suspend === true ? SPEC_PROBLEMS : [...SPEC_PROBLEMS, "Suspended" as const];
  if (document === undefined) return storedOrPending(type, "no document has been issued", ruledOut);
  // The last report from a machine that is down may be minutes old.
  const responses = podResponses(observed).filter(
    ({ pod }) => !observed.pods.some(({ name, isMachineDown }) => name === pod && isMachineDown),
  );
  const lagging = responses.filter(({ report }) => report.status[name].sequence < document.sequence);
  const refusing = lagging.find(({ report }) => report.refused?.includes(name));
  if (refusing !== undefined) return verdict(type, "False", "DocumentRefused", refusedMessage(refusing.pod, name));
  const [first] = lagging;
  if (first !== undefined) {
    const current = first.report.status[name].sequence;
    const message = `pod ${first.pod} has sequence ${current} of ${document.sequence}; the update takes up to two minutes`;
    return verdict(type, "False", "Propagating", message);
  }
  const waiting = "waiting for the pods to report";
  // The stored condition may be about an earlier document.
  const storedSequence = name === "trust" ? input.storedTrust?.sequence : input.storedFederation?.configSequence;
  const storedUnless = (reasons: Parameters<typeof storedOrPending<typeof type>>[2]) =>
    storedSequence === document.sequence
      ? storedOrPending(type, waiting, reasons)
      : verdict(type, "Unknown", "Pending", waiting);
  if (isAnyPodAwaited(observed)) return storedUnless(ruledOut);
  const doubt = podInDoubt(observed);
  if (doubt !== undefined) return verdict(type, "Unknown", "PodsUnreachable", doubt);
  if (responses.length === 0) return storedUnless([...ruledOut, "Propagating", "PodsUnreachable", "NoPods"]);
  // By readiness, because a pod that keeps crashing answers now and then.
  const isPartial = observed.pods.some(({ ready }) => ready) && observed.pods.some(({ ready }) => !ready);
  return verdict(type, "True", "Synced", `all ${isPartial ? "ready " : ""}pods have sequence ${document.sequence}`);
}

/** The operator and the pod check documents with the same schema, so only different releases can disagree about one. */
function refusedMessage(pod: string, name: DocumentName | "settings"): string {
  return `pod ${pod} refuses the ${name} document and keeps the previous one, probably because it runs a different release; set spec.version to the operator's release, and see kubectl logs ${pod}`;
}
