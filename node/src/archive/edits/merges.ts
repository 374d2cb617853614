/**
 * The ways in which two values of a kind are merged. The stricter value wins, whatever its time, because the author of
 * the other one did not see what it would reveal. Pure.
 */
import { isDeepStrictEqual } from "node:util";
import Value from "typebox/value";
import { CLOSED_RULES, fromStoredRules, storedRules, tightened } from "../../contract/collections/collection-rules.ts";
import { isRecovery, SignedMoveSchema } from "../../contract/identity/moves.ts";
import { isAmong, type PresentId } from "../../contract/identity/present-id.ts";
import { membersOf } from "../../contract/settings/accept-entries.ts";
import { DEFAULT_COLLECTION } from "../../contract/settings/collections.ts";
import type { Members } from "../../contract/settings/entry-kind.ts";
import type { Merge } from "../../platform/state/define-state.ts";
import { LineageSchema, union } from "../../protocol/record-lineage.ts";
import { mergeEntries } from "../lifecycle/stored-entry.ts";

type Restrict = (preferred: unknown, other: unknown, later: unknown) => unknown;
/** By the name of a member. An absent member is `undefined`. */
type MemberMerges = Readonly<Record<string, Restrict>>;

export const latestWins: Merge = { description: "" };

/** For chunks and blocks: the record of one history can need those that the other has deleted. */
export const partsStay: Merge = { description: "", ignoresRemoval: true };

export const presenceWins: Merge = { description: "every entry", restrict: (preferred, other) => preferred ?? other };

export const latestPresenceWins: Merge = {
  description: "every entry, with its later value",
  restrict: latestSet,
};

export const removalWins: Merge = permission("removals", {});

export const suspensionWins: Merge = permission("removals and suspensions", { suspend: strictValue(true) });

export const permanenceWins: Merge = { description: "permanent withdrawals", restrict: strictValue(false) };

/** For the end of an obligation, in epoch milliseconds. */
export const longestWins: Merge = {
  description: "the latest end",
  restrict: (preferred, other) => (Number(other) > Number(preferred) ? other : preferred),
};

/** The merged history has the restrictions of both. */
export const bothLineages: Merge = {
  description: "the marks of both",
  restrict: lineageUnion,
};

function lineageUnion(one: unknown, other: unknown): unknown {
  return Value.Check(LineageSchema, one) && Value.Check(LineageSchema, other)
    ? union([...one, ...other])
    : (one ?? other);
}

/** Whoever steals a key later must not be able to replace what its owner has declared. */
export const firstWins: Merge = { description: "the first one", restrict: firstSet };

export const firstMoveWins: Merge = {
  description: "a move by the recovery key, or else the first one",
  restrict: (preferred, other, later) => {
    const recoveries = [preferred, other].filter((move) => Value.Check(SignedMoveSchema, move) && isRecovery(move));
    return recoveries.length === 1 ? recoveries[0] : firstSet(preferred, other, later);
  },
};

export const stricterCrawl: Merge = {
  description: "suspensions, and the removal of archives from a campaign",
  restrict: (preferred, other, later, presentId) => {
    const campaign: Restrict = (own, others) =>
      mergeMembers({ invite: commonNodes(presentId) }, own, membersOf(others), own);
    return mergeMembers({ suspend: strictValue(true), campaign }, preferred, membersOf(other), later);
  },
};

export const stricterCollection: Merge = {
  description: "deletions, also into the trash, the stricter rules, and the removal of custodians, holders and groups",
  restrict: (preferred, other, later, presentId) =>
    mergeEntries(preferred, other, later, (own, others) => stricterStoredRules(own, others, presentId)),
};

function stricterStoredRules(preferred: unknown, other: unknown, presentId: PresentId): unknown {
  const [own, others] = [fromStoredRules(preferred), fromStoredRules(other)];
  // Rules that this version cannot read hide the collection.
  if (own === undefined) return preferred;
  if (others === undefined) return other;
  const merged = tightened(own, others, presentId);
  return merged === undefined ? preferred : storedRules(merged);
}

export const silenceWins: Merge = {
  description: "that readers are not told of hidden captures",
  restrict: (preferred, other) =>
    membersOf(other)["isSilent"] === true ? { ...membersOf(preferred ?? other), isSilent: true } : preferred,
};

export const stricterWithdrawal: Merge = {
  description: "every withdrawal, and that readers are not told of it",
  restrict: (preferred, other, later) =>
    mergeMembers({ tellReaders: strictValue(false) }, preferred ?? other, other, later),
};

export const stricterPeer: Merge = {
  description: "blocks, removals, suspensions, and the latest pins and conditions of trust",
  restrict: (preferred, other, later) => {
    if (preferred === null || other === null) {
      return [preferred, other].find((entry) => membersOf(entry)["blocked"] === true) ?? null;
    }
    const flags = { blocked: strictValue(true), suspend: strictValue(true) };
    return mergeMembers({ ...flags, pins: latestSet, roles: latestSet, trust: stricterTrust }, preferred, other, later);
  },
};

export const stricterPeerObject: Merge = {
  description: "blocks, removals, and the latest settings",
  restrict: (preferred, other, later) => {
    const blocked = [preferred, other].find((object) => membersOf(object)["isBlocked"] === true);
    return blocked ?? (preferred === null || other === null ? null : later);
  },
};

export const closedInvitation: Merge = permission("uses and revocations", { used: latestSet, revokedMs: latestSet });

export const stricterSource: Merge = {
  description: "the stricter level, the partners that both have, and the end of an overruling",
  restrict: (preferred, other, later, presentId) => {
    const isOverruled: Restrict = (own, others) => (own === true ? others : own);
    const strict = { isRestricted: strictValue(true), isShown: strictValue(true), isOverruled };
    return mergeMembers({ ...strict, partners: commonNodes(presentId) }, preferred ?? other, other, later);
  },
};

export const stricterRelay: Merge = permission("that it is switched off", { enabled: strictValue(false) });

export const stricterMirror: Merge = permission("removals, suspensions, the stricter rules, and the end of a consent", {
  suspend: strictValue(true),
  rules: stricterLocalRules,
  consent: commonConsent,
});

export const stricterParticipation: Merge = permission("removals, suspensions, and the end of an approval", {
  suspend: strictValue(true),
  acceptChanges: (preferred, other) => (preferred === true ? other : preferred),
  networks: commonItems,
});

export const stricterGroup: Merge = permission(
  "removals, the end of approvals and consents, hiding, and the latest departure",
  {
    approve: commonItems,
    members: (_preferred, _other, later) => later,
    approveAll: (preferred, other) => (preferred === true ? other : preferred),
    consent: commonConsent,
    show: (preferred, other) => (other === "Hidden" ? other : preferred),
    leave: (_preferred, _other, later) => later,
  },
);

export const stricterMember: Merge = {
  description: "the end of an approval, and the latest removal of a member",
  restrict: (preferred, other) => {
    const [own, others] = [membersOf(preferred), membersOf(other)];
    const isRevoked = own["approved"] === false || others["approved"] === false;
    if (other === null && !isRevoked) return null;
    const { confirmedIn = 0 } = others;
    const kept = Number(confirmedIn) > Number(own["confirmedIn"] ?? 0) ? { confirmedIn } : preferred;
    return isRevoked ? { ...membersOf(kept), approved: false } : kept;
  },
};

const handoverVersion = (signed: unknown): number => Number(membersOf(membersOf(signed)["handover"])["version"] ?? 0);

/** The version with which a collection was signed over; 0 if it was not. */
export const signedOverIn = (state: unknown): number => handoverVersion(membersOf(membersOf(state)["offer"])["signed"]);

/** The new owner may have restricted the collection since. */
export const signedHandoverWins: Merge = {
  description: "that a collection was signed over, unless it came back later",
  restrict: (preferred, other) => {
    const received = [membersOf(preferred)["received"]].flat().map(handoverVersion);
    return signedOverIn(other) > Math.max(signedOverIn(preferred), ...received) ? other : preferred;
  },
};

/** A recipient who was replaced must get no more messages. */
export const latestRecipients: Merge = {
  description: "removals, and the latest recipients",
  restrict: (preferred, other, later) => (preferred === null || other === null ? null : later),
};

export const latestLoss: Merge = {
  description: "the loss of the latest version",
  restrict: (preferred, other) => {
    const versionOf = (value: unknown) => Number(membersOf(value)["version"] ?? 0);
    return versionOf(other) > versionOf(preferred) ? other : preferred;
  },
};

/** What is lifted here waits for the holder's consent again. */
export const stricterMirrorState: Merge = {
  description: "the stricter rules, the removal of custodians and holders, and the latest version",
  restrict: (preferred, other, later, presentId) => {
    if (!isRecord(preferred) || !isRecord(other)) return preferred;
    const isSameOwner = preferred["owner"] === other["owner"] && preferred["collection"] === other["collection"];
    const merges: MemberMerges = {
      // Without it, all the owner's withdrawals are applied again, also to the files of the other history.
      feedHead: (own, others) => (own === others ? own : undefined),
      // The restrictions of both apply.
      marks: (own, others) => (isDeepStrictEqual(own, others) ? own : lineageUnion(own, others)),
      localRules: stricterLocalRules,
      // Without them `rules` apply, which hide at least as much.
      layers: (own, others) => (isDeepStrictEqual(own, others) ? own : undefined),
      // An undo would lift what only the other history has restricted.
      beforeTrash: (own, others) => (isDeepStrictEqual(own, others) ? own : undefined),
      enforcers: commonNodes(presentId),
      // An older record would lift the restrictions again where the holder has consented in advance.
      ...(isSameOwner && { version: latestSet, signer: latestSet, movedTo: latestSet, holders: latestSet }),
    };
    const state = membersOf(mergeMembers(merges, preferred, other, later));
    if (later !== preferred && preferred["rulesHash"] !== other["rulesHash"]) {
      // Long rules are in other edits, so they cannot be compared here.
      const { rulesHash: _outdated, ...rest } = state;
      return { ...rest, rules: CLOSED_RULES, custodians: [] };
    }
    return withStricterOwnerRules(state, other, presentId);
  },
};

function withStricterOwnerRules(state: Members, other: Members, presentId: PresentId): Members {
  const [own, others] = [state, other].map(({ rules, custodians }) =>
    fromStoredRules(isRecord(rules) ? { ...rules, custodians } : undefined),
  );
  const merged = own && others && tightened(own, others, presentId);
  if (merged === undefined) return state;
  const { custodians = [], ...rules } = merged;
  return { ...state, rules, custodians };
}

/** For values that allow something: their removal wins, and so do the stricter of these members. */
function permission(description: string, merges: MemberMerges): Merge {
  return {
    description,
    restrict: (preferred, other, later) => (other === null ? null : mergeMembers(merges, preferred, other, later)),
  };
}

function mergeMembers(merges: MemberMerges, preferred: unknown, other: unknown, later: unknown): unknown {
  if (!isRecord(preferred) || !isRecord(other)) return preferred;
  const merged = new Map(Object.entries(preferred));
  for (const [name, restrict] of Object.entries(merges)) {
    const value = restrict(preferred[name], other[name], membersOf(later)[name]);
    if (value === undefined) merged.delete(name);
    else merged.set(name, value);
  }
  return Object.fromEntries(merged);
}

function strictValue(strict: boolean): Restrict {
  return (preferred, other) => (other === strict ? strict : preferred);
}

function firstSet(preferred: unknown, other: unknown, later: unknown): unknown {
  return (later === preferred ? other : preferred) ?? later;
}

/** For conditions that cannot be compared. */
function latestSet(preferred: unknown, other: unknown, later: unknown): unknown {
  return later ?? preferred ?? other;
}

/** A peer with an empty list is not trusted. */
function stricterTrust(preferred: unknown, other: unknown, later: unknown): unknown {
  return [preferred, other].find((trust) => isDeepStrictEqual(trust, [])) ?? latestSet(preferred, other, later);
}

function commonItems(preferred: unknown, other: unknown): unknown {
  if (!Array.isArray(preferred)) return preferred;
  return preferred.filter((item) => Array.isArray(other) && other.includes(item));
}

function commonNodes(presentId: PresentId): Restrict {
  const idsIn = (list: unknown) => (Array.isArray(list) ? list.filter((id) => typeof id === "string") : []);
  return (preferred, other) =>
    Array.isArray(preferred) ? idsIn(preferred).filter(isAmong(idsIn(other), presentId)) : preferred;
}

function commonConsent(preferred: unknown, other: unknown): unknown {
  if (!isRecord(preferred)) return preferred;
  const kept = Object.entries(preferred).filter(([name, value]) => value !== true || membersOf(other)[name] === true);
  return Object.fromEntries(kept);
}

/** The rules that a holder adds to a mirror. They may lack members. */
function stricterLocalRules(preferred: unknown, other: unknown): unknown {
  if (!isRecord(preferred) || !isRecord(other)) return preferred ?? other;
  const [own, others] = [preferred, other].map((rules) => fromStoredRules({ ...DEFAULT_COLLECTION, ...rules }));
  if (own === undefined || others === undefined) return CLOSED_RULES;
  return tightened(own, others) ?? preferred;
}

function isRecord(value: unknown): value is Members {
  return typeof value === "object" && value !== null;
}
