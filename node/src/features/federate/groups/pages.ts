/** The list of groups with the forms to join and to found one, and the page that confirms joining. Pure. */

import { shortId } from "../../../contract/identity/peer-name.ts";
import type { GroupView } from "../../../contract/reports/group-view.ts";
import type { InvitedGroup } from "../../../federation/groups/interfaces.ts";
import { joined } from "../../../web/ui/elements.ts";
import { ENTRY_TEXTS, NAME_ATTRIBUTES } from "../../../web/ui/entries.ts";
import { inputField, textField } from "../../../web/ui/form-controls.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { pageOf } from "../../../web/ui/layout.ts";
import { APPROVE_PREFIX, choiceInputs, type FormState, form, graceInput, refusalNotice, spaceInput } from "./forms.ts";
import { findingOf } from "./overview-items.ts";
import { GROUPS_PATH, groupPath } from "./paths.ts";
import { GROUP_TEXTS, named } from "./task-items.ts";

export interface GroupsPage extends FormState {
  readonly groups: readonly GroupView[];
  readonly mayAdd: boolean;
}

export function groupsPage(page: GroupsPage, language: Language): string {
  const t = GROUP_TEXTS[language];
  const items = page.groups.map((group) => {
    const { level, text } = findingOf(group, language);
    const facts = [t.memberCount(group.members.length), t.offers(group.members[0]?.space ?? 0)];
    return html`<li><p><b><a href="${groupPath(group.name)}">${group.name}</a></b> <span class="mark ${level}">${text}</span></p><p class="facts">${joined(facts)}</p></li>`;
  });
  const main = html`<h1>${t.card.title}</h1>${refusalNotice(page, language)}<p class="group-lead">${t.introduction}</p>
${items.length === 0 ? html`<p class="empty">${t.empty}</p>` : html`<ul class="plain changes">${items}</ul>`}
${page.mayAdd ? html`<div class="group-columns">${pasteForm(page, language)}${foundForm(page, language)}</div>` : html`<p>${t.forbidden}</p>`}`;
  return pageOf({ language, title: t.card.title, main, query: "" });
}

export function pasteForm(page: FormState, language: Language): Html {
  const t = GROUP_TEXTS[language].join;
  const value = page.typed?.["invitation"];
  const field = textField({
    name: "invitation",
    label: t.invitation,
    hint: t.hint,
    value,
    isRequired: true,
    isMultiline: true,
  });
  return html`<section><h2>${t.heading}</h2>${form(`${GROUPS_PATH}/inspect`, page, {}, html`${field}<button>${t.next}</button>`)}</section>`;
}

function nameInput(label: string, name: string | undefined, language: Language): Html {
  return inputField(
    { name: "name", label, hint: ENTRY_TEXTS[language].nameHint, attributes: NAME_ATTRIBUTES },
    { name: name ?? "" },
  );
}

function foundForm(page: FormState, language: Language): Html {
  const { found: t, fields } = GROUP_TEXTS[language];
  const { typed = {} } = page;
  const inputs = html`${nameInput(fields.name, typed["name"], language)}${spaceInput(typed, language)}
${choiceInputs(typed, language, graceInput(typed, language))}<button>${t.submit}</button>`;
  return html`<section><h2>${t.heading}</h2>${form(GROUPS_PATH, page, {}, inputs)}</section>`;
}

export interface JoinPage extends FormState, InvitedGroup {
  readonly invitation: string;
}

export function joinPage(page: JoinPage, language: Language): string {
  const { join: t, fields, tasks, coordinator, cancel } = GROUP_TEXTS[language];
  const { typed, invitation, suggestedName } = page;
  const boxes = page.members.map(({ nodeId, name }) => {
    const field = `${APPROVE_PREFIX}${nodeId}`;
    const facts = joined([
      nodeId === page.coordinator ? coordinator : undefined,
      html`<code title="${nodeId}">${shortId(nodeId)}</code>`,
    ]);
    return html`<label class="tick"><input type="checkbox" name="${field}" value="true"${typed === undefined || field in typed ? html` checked` : undefined}> <span>${named(name)} <span class="facts">${facts}</span></span></label>`;
  });
  const inputs = html`${spaceInput(typed ?? {}, language)}
<fieldset class="choices"><legend>${t.members}</legend>${boxes}<p class="hint">${tasks.approvalHint}</p></fieldset>
${choiceInputs(typed ?? {}, language, nameInput(fields.localName, typed?.["name"] ?? suggestedName, language))}<button>${t.submit}</button>`;
  const main = html`<h1>${t.title(suggestedName)}</h1>${refusalNotice(page, language)}
${form(`${GROUPS_PATH}/join`, page, { invitation }, inputs)}<p><a href="${GROUPS_PATH}">${cancel}</a></p>`;
  return pageOf({ language, title: t.title(suggestedName), main, query: "" });
}
