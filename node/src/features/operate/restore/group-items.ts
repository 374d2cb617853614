/** The second step of the form that rebuilds an archive: its groups, and the approvals that its records do not show. Pure. */

import type { GroupView } from "../../../contract/reports/group-view.ts";
import type { Texts } from "../../../web/ui/catalog.ts";
import { formTokenField, urlText } from "../../../web/ui/elements.ts";
import { hiddenFields } from "../../../web/ui/form-controls.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { groupPath } from "../../federate/groups/paths.ts";

export const APPROVE_PATH = "/restore/approve";

export const approvalField = (group: string, member: string): string => `approve.${group}.${member}`;

export interface Rejoined {
  readonly groups: readonly GroupView[];
  /** Groups that collections name, and that this archive is not in. */
  readonly missing: readonly string[];
  /** Where a restore has failed. It is repeated after the approvals, because it asks only approved members. */
  readonly retry?: { readonly address: string; readonly nodeId: string; readonly space: string } | undefined;
}

export function groupsSection(
  { groups, missing, retry }: Rejoined,
  formToken: string,
  t: Texts["restore"]["groups"],
  language: Language,
): Html | undefined {
  if (groups.length + missing.length === 0) return undefined;
  const states = groups.map(({ name, members: [self] }) => {
    const link = html`<a href="${groupPath(name)}">${name}</a>`;
    return html`<p>${self?.isCoordinator ? t.coordinator(link) : t.member(link)} ${self?.space ? t.space(FORMATS[language].size(self.space)) : t.noSpace}</p>`;
  });
  const questions = groups.flatMap(({ name, members }) => {
    const boxes = members
      .filter(({ awaitsApproval }) => awaitsApproval)
      .map(
        (one) =>
          html`<label class="tick"><input type="checkbox" name="${approvalField(name, one.nodeId)}"> <span><bdi>${one.name}</bdi><br><span class="facts">${urlText(one.nodeId)}</span></span></label>`,
      );
    return boxes.length === 0
      ? []
      : html`<fieldset class="choices"><legend>${t.question(name)}</legend>${boxes}</fieldset>`;
  });
  const typed = hiddenFields(retry ?? {});
  const form = html`<form class="fields" method="post" action="${APPROVE_PATH}">${formTokenField(formToken)}${typed}${questions}<p class="hint">${t.hint}</p><button>${t.approve}</button></form>`;
  return html`<section><h2>${t.heading}</h2>${states}${missing.map((name) => html`<p><strong>${t.missing(name)}</strong></p>`)}${questions.length === 0 ? undefined : form}</section>`;
}
