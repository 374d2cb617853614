/** The page of one group. Pure. */

import type { GroupMember, GroupView, WhatIf } from "../../../contract/reports/group-view.ts";
import { adoptionStepsOf } from "../../../contract/reports/lost-members.ts";
import type { GroupSetting } from "../../../contract/settings/groups.ts";
import type { SettingOwner } from "../../../contract/settings/kinds.ts";
import type { GroupInvitation } from "../../../federation/groups/interfaces.ts";
import { needsHelp, worstFirst } from "../../../model/collections/read-safety.ts";
import { sum, takesCopies } from "../../../model/peers/group-figures.ts";
import { COPY_SCRIPT, copyButton } from "../../../web/ui/copy-button.ts";
import { joined, successNotice } from "../../../web/ui/elements.ts";
import { checkbox, selectField, textField } from "../../../web/ui/form-controls.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html, type Part } from "../../../web/ui/html.ts";
import { inEnglish, type Language } from "../../../web/ui/language.ts";
import { pageOf } from "../../../web/ui/layout.ts";
import { onceField } from "../../../web/ui/once-field.ts";
import { openedField } from "../../../web/ui/opened-form.ts";
import { shownName } from "../../../web/ui/slots.ts";
import { REVIEW } from "../../curate/change-previews/pages.ts";
import type { CollectionOwner } from "../../curate/collection-settings/pages.ts";
import { banner } from "../copies/map-items.ts";
import { ownerNote } from "../peers/forms.ts";
import { live } from "../peers/pages.ts";
import { GROUP_ACTIONS, type GroupAction } from "./action-forms.ts";
import { choiceInputs, type FormState, fieldsOf, form, graceInput, refusalNotice, spaceInput } from "./forms.ts";
import {
  collectionTable,
  figures,
  findingOf,
  memberMarks,
  memberTable,
  spaceOf,
  whatIfAnswer,
} from "./overview-items.ts";
import { pasteForm } from "./pages.ts";
import { GROUP_PATH, GROUPS_PATH, groupPath } from "./paths.ts";
import { arrowsOf, picture } from "./picture-items.ts";
import { adoptionTask, awaitingApproval, GROUP_TEXTS, named, type Task, tasksOf } from "./task-items.ts";

export interface GroupPage extends FormState {
  readonly group: GroupView & { readonly settings: GroupSetting; readonly managedBy: SettingOwner };
  readonly whatIf: (member: string) => WhatIf;
  readonly archive: CollectionOwner;
  /** The collections of this archive that can be put into the group, those that are not in it first. */
  readonly placeable: readonly string[];
  /** Node id of the member that the picture is about. */
  readonly member?: string | undefined;
  readonly showsAll?: boolean;
  /** Is shown only once. */
  readonly invitation?: GroupInvitation | undefined;
}

const SHOWN = { tasks: 12, collections: 12 };
const DEFAULT_COPIES = 3;

export function groupPage(page: GroupPage, language: Language): string {
  const t = GROUP_TEXTS[language];
  const { group, invitation } = page;
  const { name, state, members, message } = group;
  const isMember = state === "Member";
  const coordinator = members.find(({ isCoordinator }) => isCoordinator);
  const { level, text, detail } = findingOf(group, language);
  const facts = [
    t.offers(group.settings.space),
    coordinator && t.coordinatedBy(named(coordinator.name)),
    html`<a href="${GROUPS_PATH}">${t.allGroups}</a>`,
  ];
  const isChanging =
    state === "Joining" ||
    state === "Leaving" ||
    adoptionStepsOf(group).some(({ kind }) => kind === "wait") ||
    group.collections.some((one) => one.owner === members[0]?.nodeId && one.isAtRisk && !needsHelp(one));
  const overview = html`<div>${banner(level, text, detail)}${isMember && message !== undefined ? html`<p class="notice">${inEnglish(message)}</p>` : undefined}</div>
${isMember || state === "Leaving" ? memberView(page, language) : undefined}`;
  const main = html`<h1>${name}</h1><p class="facts">${joined(facts)}</p>${refusalNotice(page, language)}${invitation && shownOnce(invitation, language)}
${live(overview, isChanging && page.refusal === undefined && invitation === undefined)}
${group.hasNewIdentity || state === "Removed" ? pasteForm(page, language) : undefined}${isMember ? inviteSection(page, coordinator, language) : undefined}${settingsSection(page, language)}`;
  return pageOf({ language, title: t.problems.subject(name), main, query: "" });
}

function memberView(page: GroupPage, language: Language): Html {
  const { collections: t, members } = GROUP_TEXTS[language];
  const { group, showsAll } = page;
  const sorted = worstFirst(group.collections);
  const { own = [], others = [] } = Object.groupBy(sorted, ({ owner }) =>
    owner === group.members[0]?.nodeId ? "own" : "others",
  );
  const table = (all: GroupView["collections"], label: string, id: string) => {
    const shown = showsAll === true ? all : all.slice(0, SHOWN.collections);
    const more = html`<p><a href="${groupPath(group.name)}&all#${id}">${t.showAll(all.length)}</a></p>`;
    const list =
      all.length === 0 ? html`<p class="empty">${t.none}</p>` : collectionTable(group, shown, label, language);
    return html`<h2 id="${id}">${label}</h2>${list}${shown.length < all.length ? more : undefined}`;
  };
  const hasOthers = group.members.length > 1;
  return html`${figures(group, language)}${taskSection(page, language)}${hasOthers ? pictureSection(page, language) : undefined}
<section>${table(own, t.own, "own")}${placeForm(page, language)}${handOverForm(page, own, language)}</section>
${hasOthers ? html`<section><h2>${members.heading}</h2>${memberTable(group, page.whatIf, language)}</section>` : undefined}
${others.length === 0 ? undefined : html`<section>${table(others, t.others, "others")}</section>`}`;
}

type TaskPage = FormState & { readonly group: GroupView };

function actionForm(
  page: TaskPage,
  { key, subject, collection, actions }: Pick<Task, "key" | "subject" | "collection" | "actions">,
): Html | undefined {
  const about = collection === undefined ? subject : shownName(collection);
  if (actions.length === 0) return undefined;
  const buttons = actions.map(([action, label]) => {
    const style =
      action === "approve" || action.endsWith("-and-remove")
        ? undefined
        : html` class="minor${action.startsWith("remove") || action === "free" ? " danger" : ""}"`;
    const review = GROUP_ACTIONS[action].question ? html` formaction="${GROUP_PATH}/decide${REVIEW}"` : undefined;
    return html`<button name="do" value="${action}"${style}${review}${subject && html` aria-label="${label}: ${about}"`}>${label}</button>`;
  });
  return form(`${GROUP_PATH}/decide`, page, { name: page.group.name, key }, buttons, "entry-actions");
}

const taskItem = (page: TaskPage, task: Task): Html =>
  html`<li class="item"><div><p>${task.text}</p>${task.hint && html`<p class="facts">${task.hint}</p>`}</div>${actionForm(page, task)}</li>`;

/** For the page that confirms the removal of a member. */
export function adoptionOffer(page: TaskPage, member: string, language: Language): Html | undefined {
  const t = GROUP_TEXTS[language].lost;
  const items = adoptionStepsOf(page.group)
    .filter(({ owner }) => owner.nodeId === member)
    .map((step) => taskItem(page, adoptionTask(page.group, step, language)));
  if (items.length === 0) return undefined;
  return html`<h2>${t.instead}</h2><ul class="plain changes">${items}</ul><h2>${t.anyway}</h2>`;
}

function taskSection(page: GroupPage, language: Language): Html | undefined {
  const t = GROUP_TEXTS[language].tasks;
  const tasks = tasksOf(page.group, language);
  if (tasks.length === 0) return undefined;
  const shown = page.showsAll === true ? tasks : tasks.slice(0, SHOWN.tasks);
  const items = shown.map((task) => taskItem(page, task));
  const more = html`<li><a href="${groupPath(page.group.name)}&all">${t.more(tasks.length - shown.length)}</a></li>`;
  // The button names the members, so that it approves none that joins after the page was shown.
  const waiting = awaitingApproval(page.group).slice(0, shown.length);
  const key = waiting.map(({ nodeId }) => nodeId).join(" ");
  const all = actionForm(page, {
    key,
    subject: "",
    actions: waiting.length > 1 ? [["approve", t.approveAll(waiting.length)]] : [],
  });
  return html`<section><div class="page-heading group-tasks"><h2>${t.heading}</h2>${all}</div><ul class="plain changes">${items}${shown.length < tasks.length ? more : undefined}</ul></section>`;
}

function pictureSection(page: GroupPage, language: Language): Html | undefined {
  const { picture: t, whatIf } = GROUP_TEXTS[language];
  const { group } = page;
  const chosen = group.members.find(({ nodeId }) => nodeId === page.member) ?? group.members[0];
  if (chosen === undefined) return undefined;
  const { nodeId, name } = chosen;
  const arrows = arrowsOf(group);
  const kept = arrows.filter(({ holder }) => holder === nodeId);
  const owned = group.collections.filter(({ owner }) => owner === nodeId).length;
  const options = group.members.map((one, at) => [one.nodeId, `${at + 1} · ${one.name}`] as const);
  return html`<section id="picture"><h2>${t.heading}</h2><div class="group-picture">${picture(group, arrows, chosen, language)}<div class="chosen-member">
<form class="inline-fields" action="${GROUP_PATH}#picture"><input type="hidden" name="name" value="${group.name}"><div>${selectField({ name: "member", label: t.choose }, options, { member: nodeId })}</div><button class="minor">${t.show}</button></form>
<p>${memberMarks(chosen, language)} ${spaceOf(chosen, language)}</p>
<p>${t.owns(owned, arrows.filter(({ owner }) => owner === nodeId).length)} ${t.keeps(sum(kept.map(({ collections }) => collections)), kept.length)}</p>
<h3>${whatIf.heading(named(name))}</h3>${whatIfAnswer(group, page.whatIf(nodeId), language)}
${actionForm(page, { key: nodeId, subject: name, actions: actionsOn(chosen, group, language) })}</div></div></section>`;
}

function actionsOn(member: GroupMember, { members: [self] }: GroupView, language: Language): Task["actions"] {
  const { picture: t, tasks } = GROUP_TEXTS[language];
  if (member.isSelf) return [];
  if (member.departure === "removed") return [["remove-member", tasks.confirm]];
  const approval: Task["actions"] = [member.isApproved ? ["unapprove", t.unapprove] : ["approve", tasks.approve]];
  const handOver: Task["actions"] = takesCopies(member) ? [["coordinator", t.makeCoordinator]] : [];
  const ofCoordinator: Task["actions"] = [...handOver, ["remove-member", t.remove]];
  return [...(member.health === "blocked" ? [] : approval), ...(self?.isCoordinator === true ? ofCoordinator : [])];
}

function placeForm(page: GroupPage, language: Language): Html | undefined {
  const t = GROUP_TEXTS[language].collections;
  const { group, placeable, typed } = page;
  if (group.state !== "Member" || placeable.length === 0) return undefined;
  const options = placeable.map((name) => [name, shownName(name)] as const);
  const inputs = html`<div>${selectField({ name: "collection", label: t.collection }, options, { collection: typed?.["collection"] ?? "" })}</div>
<div><label for="copies">${t.copies}</label><input id="copies" name="copies" type="number" min="2" max="100" required value="${typed?.["copies"] ?? DEFAULT_COPIES}"></div><button>${t.place}</button>`;
  return html`${form(`${GROUP_PATH}/place${REVIEW}`, page, { name: group.name }, inputs, "inline-fields")}<p class="hint">${t.placeHint}</p>`;
}

const possibleOwners = (members: GroupView["members"]) =>
  members.filter((member) => !member.isSelf && member.isApproved && takesCopies(member));

function handOverForm(page: GroupPage, own: GroupView["collections"], language: Language): Html | undefined {
  const t = GROUP_TEXTS[language].collections;
  const { name, state, members } = page.group;
  const names = own.flatMap(({ local }) => (local === undefined ? [] : [[local, shownName(local)] as const]));
  const newOwners = possibleOwners(members).map((newOwner) => [newOwner.nodeId, newOwner.name] as const);
  if (state !== "Member" || names.length === 0 || newOwners.length === 0) return undefined;
  const inputs = html`<div>${selectField({ name: "offered", label: t.collection }, names, {})}</div>
<div>${selectField({ name: "newOwner", label: t.newOwner }, newOwners, {})}</div><button class="minor">${t.handOver}</button>`;
  return html`<details class="group-more"><summary>${t.handOverHeading}</summary>${form(`${GROUP_PATH}/hand-over${REVIEW}`, page, { name }, inputs, "inline-fields")}</details>`;
}

function shownOnce({ text, expiresAt }: GroupInvitation, language: Language): Html {
  return html`${successNotice(GROUP_TEXTS[language].invite.send(FORMATS[language].dateTime(expiresAt)))}
<p><code class="url invitation" id="invitation-text">${text}</code></p><p>${copyButton("invitation-text", language)}</p>${COPY_SCRIPT}`;
}

function inviteSection(page: GroupPage, coordinator: GroupMember | undefined, language: Language): Html | undefined {
  const t = GROUP_TEXTS[language].invite;
  if (coordinator === undefined) return undefined;
  const inputs = html`<div>${textField({ name: "note", label: t.note })}</div><button>${t.submit}</button>`;
  const content = coordinator.isSelf
    ? html`${form(`${GROUP_PATH}/invite`, page, { name: page.group.name }, [onceField(), inputs], "inline-fields")}<p class="hint">${t.noteHint} <a href="/invitations">${t.open}</a></p>`
    : html`<p>${t.ask(named(coordinator.name))}</p>`;
  return html`<section><h2>${t.heading}</h2>${content}</section>`;
}

function settingsSection(page: GroupPage, language: Language): Html {
  const { settings: t, leave } = GROUP_TEXTS[language];
  const { name, state, settings, managedBy, members, graceSeconds } = page.group;
  if (managedBy !== "user") {
    const owner = page.archive.kind === "kubernetes" ? "operator" : managedBy;
    return html`<section><h2>${t.heading}</h2>${ownerNote(owner, page.archive, `federationgroup ${name}`, language)}</section>`;
  }
  const act = (action: GroupAction, label: string) =>
    actionForm(page, { key: name, subject: "", actions: [[action, label]] });
  const removal = html`<p class="hint">${leave.removeHint}</p>${act("remove", leave.remove)}`;
  if (state !== "Member")
    return html`<section>${state === "Leaving" ? act("stay", leave.stay) : undefined}${removal}</section>`;

  const typed = page.typed?.["space"] === undefined ? undefined : page.typed;
  const fields = typed ?? fieldsOf(settings, graceSeconds);
  const grace = members[0]?.isCoordinator === true ? graceInput(fields, language) : undefined;
  const inputs = html`${openedField(fields)}${spaceInput(fields, language)}${choiceInputs(fields, language, grace)}<button>${t.save}</button>`;
  const newOwners = possibleOwners(members);
  const choices = [
    ...Object.entries(leave.choices),
    ...newOwners.map((newOwner) => [newOwner.nodeId, leave.handOver(newOwner.name)] as const),
  ];
  const leaving = html`<p class="hint">${leave.hint}</p>${selectField({ name: "collections", label: leave.collections }, choices, {})}
${checkbox("deleteCopies", leave.deleteCopies, false)}<button class="minor danger">${leave.submit}</button>`;
  const folded = (title: string, content: Part, isOpen = false) =>
    html`<details class="group-more"${isOpen ? html` open` : undefined}><summary>${title}</summary>${content}</details>`;
  return html`${folded(t.heading, form(`${GROUP_PATH}/settings`, page, { name }, inputs), typed !== undefined || page.group.space.missing > 0)}
${folded(leave.heading, html`${form(`${GROUP_PATH}/leave${REVIEW}`, page, { name }, leaving)}${removal}`)}`;
}
