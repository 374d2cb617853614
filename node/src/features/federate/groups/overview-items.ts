/** The finding, the figures and the tables on the page of a group. Pure. */

import type { GroupCollection, GroupMember, GroupView, WhatIf } from "../../../contract/reports/group-view.ts";
import { adoptionStepsOf } from "../../../contract/reports/lost-members.ts";
import { withoutOwner } from "../../../model/collections/copy-name.ts";
import { isGone, sum } from "../../../model/peers/group-figures.ts";
import { joined } from "../../../web/ui/elements.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html, type Part } from "../../../web/ui/html.ts";
import { inEnglish, type Language } from "../../../web/ui/language.ts";
import { copiesPath } from "../../../web/ui/paths.ts";
import { shownName } from "../../../web/ui/slots.ts";
import { COPY_TEXTS, meter, note, stackedTable } from "../copies/map-items.ts";
import { SAFETY_LEVELS, safetyMark } from "../copies/safety-items.ts";
import { lackOf, riskOf, scopeOf, tallyOf } from "./finding-items.ts";
import { groupPath } from "./paths.ts";
import { GROUP_TEXTS, named, namesIn } from "./task-items.ts";

type Level = "good" | "waiting" | "attention";

interface Finding {
  readonly level: Level;
  readonly text: string;
  readonly detail: Part;
}

const SHOWN = { consequences: 4, substitutes: 3, copies: 10 };
const HEALTH_LEVELS = {
  connected: "good",
  unknown: "waiting",
  away: "attention",
  lost: "attention",
  blocked: "attention",
} as const;

const mark = (level: Level, text: string): Html => html`<span class="mark ${level}">${text}</span>`;

/** Answers whether the collections of the group are safe. */
export function findingOf(group: GroupView, language: Language): Finding {
  const { states, lost } = GROUP_TEXTS[language];
  const { state, message } = group;
  const missing = lackOf(group, language);
  if (group.hasNewIdentity) return { level: "attention", text: lost.newIdentity, detail: lost.newIdentityHint };
  if (state !== "Member") {
    const level = state === "Refused" || state === "Removed" ? "attention" : "waiting";
    return {
      level,
      text: states[state],
      detail: joined([progressOf(group, language), missing, message && inEnglish(message)], " "),
    };
  }
  if (adoptionStepsOf(group).some(({ adopter }) => adopter !== undefined))
    return { level: "attention", text: lost.unconfirmed, detail: lost.unconfirmedHint };
  return riskFinding(group, language) ?? findingWithoutRisk(group, missing, language);
}

function findingWithoutRisk(group: GroupView, missing: Part, language: Language): Finding {
  const { findings: t, lost } = GROUP_TEXTS[language];
  const { members, collections } = group;
  if (group.isUnconfirmed)
    return { level: "waiting", text: COPY_TEXTS[language].findings.unconfirmed, detail: missing };
  // A collection that is being adopted is not listed yet.
  if (group.lostMembers?.length) return { level: "waiting", text: lost.incomplete, detail: missing };
  if (members.length === 1) return { level: "waiting", text: t.alone, detail: t.invite };
  if (collections.length === 0) return { level: "waiting", text: t.noCollections, detail: t.add };
  return { level: "good", text: t.safe(collections.length), detail: missing ?? t.verified };
}

function riskFinding(group: GroupView, language: Language): Finding | undefined {
  const risk = riskOf(group, language);
  if (risk === undefined) return undefined;
  const { level, text, concerned, causes } = risk;
  const own = concerned.filter(({ owner }) => owner === group.members[0]?.nodeId).length;
  const whose = level === "attention" ? GROUP_TEXTS[language].findings.ownAtRisk(own) : undefined;
  return { level, text, detail: joined([whose, ...causes], " ") };
}

function progressOf({ state, leaving }: GroupView, language: Language): Html | undefined {
  if (state !== "Leaving" || leaving === undefined || leaving.collections === 0) return undefined;
  const done = leaving.collections - leaving.remaining;
  return html`${GROUP_TEXTS[language].findings.leaving(done, leaving.collections, leaving.remainingBytes)}${meter(done, leaving.collections)}`;
}

export function figures(group: GroupView, language: Language): Html {
  const { members, collections, space } = group;
  const t = GROUP_TEXTS[language].figures;
  const { number, size } = FORMATS[language];
  const figure = (label: string, value: Part, detail?: Part) =>
    html`<div><dt>${label}</dt><dd><b>${value}</b><span class="facts">${detail}</span></dd></div>`;
  const connected = members.filter(({ health }) => health === "connected").length;
  return html`<dl class="figures">${figure(t.members, number(members.length), t.connected(connected))}
${figure(t.collections, number(tallyOf(group).total), size(sum(collections.map(({ bytes }) => bytes))))}
${figure(t.used, size(space.used), t.offered(space.offered))}
${figure(t.missing, space.missing > 0 ? html`<span class="failed">${size(space.missing)}</span>` : t.none)}</dl>`;
}

export function memberMarks({ health, departure, isApproved }: GroupMember, language: Language): Html {
  const t = GROUP_TEXTS[language].members;
  const approval = isApproved || health === "blocked" ? undefined : mark("waiting", t.unapproved);
  return joined(
    [mark(HEALTH_LEVELS[health], t.health[health]), departure && mark("waiting", t.departures[departure]), approval],
    " ",
  );
}

export function spaceOf({ space, used = 0 }: GroupMember, language: Language): Html | undefined {
  if (space === undefined) return undefined;
  return html`${GROUP_TEXTS[language].usedOf(used, space)}${meter(used, space)}`;
}

function verdictOf({ collections, outside = [] }: WhatIf) {
  const lost = [...collections, ...outside].filter(({ outcome }) => outcome === "lost").length;
  return { lost, short: collections.filter(({ outcome }) => outcome.startsWith("no-")).length };
}

export function memberTable(group: GroupView, whatIf: (member: string) => WhatIf, language: Language): Html {
  const { members: t, whatIf: w, self, coordinator } = GROUP_TEXTS[language];
  const best = group.isUnconfirmed ? mark("waiting", w.brief.unconfirmed) : mark("good", w.brief.safe);
  const rows = group.members.map((member, at) => {
    const { nodeId, name, isSelf, isCoordinator, site, awaySince } = member;
    const result = whatIf(nodeId);
    const { lost, short } = verdictOf(result);
    const own = result.collections.filter(({ owner }) => owner === nodeId).length;
    const roles = [isSelf ? self : undefined, isCoordinator ? coordinator : undefined, site && named(site)];
    const brief = lost > 0 ? w.brief.lost(lost) : w.brief.short(short);
    return [
      html`<span class="member-number">${at + 1}</span> <a href="${groupPath(group.name, nodeId)}">${named(name)}</a>${note(roles.some(Boolean) ? joined(roles) : undefined)}`,
      html`${memberMarks(member, language)}${note(awaySince && t.since(FORMATS[language].dateTime(awaySince)))}`,
      spaceOf(member, language),
      t.collections(own, result.collections.length - own),
      lost + short > 0 ? mark("attention", brief) : best,
    ];
  });
  return html`<div class="group-members">${stackedTable(t.heading, t.columns, rows)}</div>`;
}

export function whatIfAnswer(group: GroupView, result: WhatIf, language: Language): Html {
  const { whatIf: t, collections: c, tasks } = GROUP_TEXTS[language];
  const { lost, short } = verdictOf(result);
  if (result.isUnconfirmed && lost === 0)
    return html`<p class="notice">${COPY_TEXTS[language].findings.unconfirmed}</p>`;
  const best = result.isUnconfirmed ? "waiting" : "good";
  const { collections, missingBytes } = result;
  const nameOf = namesIn(group);
  const safe = collections.length === 0 ? t.unaffected : t.repaired;
  const verdict = lost > 0 ? t.lost(lost) : short > 0 ? t.short(short) : safe;
  const items = collections.map((one) => {
    const { outcome, repairedBy } = one;
    const copiers = repairedBy.length === 0 ? undefined : t.copiedBy(joined(repairedBy.map(nameOf).map(named), ", "));
    const level = outcome === "repaired" || outcome === "enough" ? best : "attention";
    return html`<li><b>${collectionName(one) ?? c.unnamed}</b> ${one.owner === result.member ? undefined : c.of(named(one.ownerName))} ${mark(level, t.outcomes[outcome])}<span class="facts">${joined([t.remaining(one.remainingCopies, one.copies, one.remainingCopies > one.copies), copiers])}</span></li>`;
  });
  const rest = items.slice(SHOWN.consequences);
  const more = html`<details class="facts"><summary>${tasks.more(rest.length)}</summary><ul class="plain">${rest}</ul></details>`;
  return html`<p class="verdict ${lost + short > 0 ? "attention" : "good"}">${verdict} ${missingBytes > 0 ? t.missing(missingBytes) : undefined}</p>
<p>${scopeOf(result, language)}</p><ul class="plain">${items.slice(0, SHOWN.consequences)}</ul>${rest.length === 0 ? undefined : more}<p class="hint">${t.hint(wholeDays(group.graceSeconds))}</p>`;
}

export function collectionTable(
  group: GroupView,
  shown: readonly GroupCollection[],
  label: string,
  language: Language,
): Html {
  const { collections: t, members: m, tasks } = GROUP_TEXTS[language];
  const nameOf = namesIn(group);
  const members = new Map(group.members.map((member) => [member.nodeId, member]));
  const keeper = (nodeId: string, name: string, state?: GroupCollection["holders"][number]["state"]) => {
    const { health = "lost" } = members.get(nodeId) ?? {};
    if (health !== "connected") return html`${named(name)} ${mark(HEALTH_LEVELS[health], m.health[health])}`;
    if (state === undefined || state === "complete") return named(name);
    return html`${named(name)} ${mark(state === "full" || state === "declined" ? "attention" : "waiting", t.kept[state])}`;
  };
  const substitutesOf = ({ substitutes }: GroupCollection) => {
    const names = substitutes.filter((nodeId) => !isGone(members.get(nodeId))).map(nameOf);
    const more = names.length > SHOWN.substitutes ? tasks.more(names.length - SHOWN.substitutes) : undefined;
    return names.length === 0 ? "–" : note(joined([...names.slice(0, SHOWN.substitutes).map(named), more], ", "));
  };
  const rows = shown.map((one) => {
    const { owner, ownerName, collection, holders } = one;
    const facts = [
      members.get(owner)?.isSelf === true ? undefined : t.of(keeper(owner, ownerName)),
      FORMATS[language].size(one.bytes),
      one.isRestricted && collection !== undefined ? t.restricted : undefined,
      one.isDivided ? t.divided : undefined,
    ];
    const keepers = holders.map(({ nodeId, state }) => html`<li>${keeper(nodeId, nameOf(nodeId), state)}</li>`);
    return [
      html`${collectionName(one) ?? t.unnamed}${note(joined(facts))}`,
      copiesCell(group, one, language),
      keepers.length === 0 ? "–" : html`<ul class="plain">${keepers}</ul>`,
      substitutesOf(one),
    ];
  });
  return stackedTable(label, t.columns, rows);
}

function copiesCell(group: GroupView, one: GroupCollection, language: Language): Html {
  const t = GROUP_TEXTS[language].collections;
  const { copies, verifiedCopies, reportedCopies, missingBytes, local } = one;
  const level = SAFETY_LEVELS[one.safety.state];
  const dots = Array.from(
    { length: copies > SHOWN.copies ? 0 : copies },
    (_dot, at) => html`<i${at < (verifiedCopies ?? 0) ? html` class="on"` : undefined}></i>`,
  );
  const text =
    verifiedCopies === undefined ? t.unverified : t.verified(verifiedCopies, copies, verifiedCopies > copies);
  const isHere =
    one.owner === group.members[0]?.nodeId || one.holders.some(({ nodeId }) => nodeId === group.members[0]?.nodeId);
  return html`<span class="copy-dots ${level}"><span aria-hidden="true">${dots}</span> ${text}</span>${note(one.safety.state === "safe" ? undefined : safetyMark(one.safety, language))}${note(verifiedCopies === undefined ? t.reported(reportedCopies, copies, reportedCopies > copies) : undefined)}
${note(missingBytes > 0 ? t.missing(missingBytes) : undefined, "attention")}${note(local !== undefined && isHere ? html`<a href="${copiesPath(local)}" aria-label="${t.evidence}: ${shownName(local)}">${t.evidence}</a>` : undefined)}`;
}

/** Of a collection without a copy here, only the owner's report is known. */
function collectionName({ local, title, collection }: Pick<GroupCollection, "local" | "title" | "collection">): Part {
  return local === undefined ? collection && named(title ?? withoutOwner(collection)) : shownName(local);
}

/** 0 for less than a day. */
function wholeDays(seconds: number): number {
  return seconds < 86_400 ? 0 : Math.round(seconds / 86_400);
}
