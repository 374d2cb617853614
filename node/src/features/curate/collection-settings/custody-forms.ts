/** The section of a collection's settings that says who keeps it, and how many copies it should have. Pure. */

import type { Custody } from "../../../contract/collections/custody.ts";
import { groupCopiesOf } from "../../../contract/settings/collections.ts";
import { COPY_FIELDS, type CustodyFields } from "../../../model/input/custody-fields.ts";
import type { Texts as AllTexts } from "../../../web/ui/catalog.ts";
import { formTokenField } from "../../../web/ui/elements.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { FieldValues } from "../../../web/ui/opened-form.ts";
import { openedField } from "../../../web/ui/opened-form.ts";
import { REVIEW } from "../change-previews/pages.ts";

export const CUSTODY_PATH = "/collection/custody";

export interface CustodySection {
  readonly stored: Custody;
  /** The names of the groups that the archive is in. */
  readonly groups: readonly string[];
  /** Those that are trusted or named. */
  readonly peers: readonly { readonly nodeId: string; readonly name: string; readonly isTrusted: boolean }[];
  /** Of a form that was refused. */
  readonly typed?: CustodyFields | undefined;
}

type Texts = AllTexts["collectionSettings"]["custody"];

/** The values of the form's fields. */
export function custodyValues({ group, custodians = [], holders, copies = {} }: Custody): FieldValues {
  const ticked = [...custodians.map((id) => `custodian-${id}`), ...(holders ?? []).map((id) => `holder-${id}`)];
  const numbers = { ...copies, copies: groupCopiesOf(copies).targetCopies };
  return {
    group,
    limited: holders !== undefined,
    ...numbers,
    ...Object.fromEntries(ticked.map((name) => [name, true])),
  };
}

/** The number of copies replaces the advanced numbers if the user has changed it. */
export function custodyFieldsIn(form: Readonly<Record<string, string>>, stored: Custody): CustodyFields {
  const ticked = (prefix: string) =>
    Object.keys(form).flatMap((name) => new RegExp(`^${prefix}-([0-9a-f]{64})$`).exec(name)?.[1] ?? []);
  const { group, copies, limited, minCopies = "", targetCopies = "", maxCopies = "" } = form;
  const holders = ticked("holder");
  const isLimited = limited !== undefined || holders.length > 0;
  const isChanged = copies !== undefined && copies !== String(groupCopiesOf(stored.copies).targetCopies);
  const numbers = isChanged
    ? { minCopies: copies, targetCopies: "", maxCopies: Number(maxCopies) < Number(copies) ? "" : maxCopies }
    : { minCopies, targetCopies, maxCopies };
  const lists = { custodians: ticked("custodian"), holders: isLimited ? holders : "all" } as const;
  return { ...(group !== undefined && { group }), ...lists, ...numbers };
}

export function custodyForm(
  { name, formToken }: { readonly name: string; readonly formToken: string },
  section: CustodySection,
  t: Texts,
): Html {
  const { stored, peers, typed } = section;
  const holders = typed?.holders ?? stored.holders ?? "all";
  const tick = (field: string, isChecked: boolean, label: string) =>
    html`<label class="tick"><input type="checkbox" name="${field}"${isChecked ? html` checked` : undefined}> ${label}</label>`;
  const ticks = (prefix: string, chosen: readonly string[]) =>
    peers.map((peer) =>
      tick(
        `${prefix}-${peer.nodeId}`,
        chosen.includes(peer.nodeId),
        peer.isTrusted ? peer.name : t.untrusted(peer.name),
      ),
    );
  const numbers = COPY_FIELDS.map(
    (field) =>
      html`<label for="${field}">${t[field]}</label><input id="${field}" name="${field}" type="number" min="1" max="100" value="${typed?.[field] ?? stored.copies?.[field]}" aria-describedby="copies-hint">`,
  );
  const advanced = html`<fieldset class="choices"><legend>${t.custodians}</legend><p class="hint">${t.custodiansHint} <b>${t.warning}</b></p>
${peers.length === 0 ? html`<p>${t.noPeers}</p>` : ticks("custodian", typed?.custodians ?? stored.custodians ?? [])}</fieldset>
<fieldset class="choices"><legend>${t.holders}</legend><p class="hint">${t.holdersHint}</p>
${tick("limited", holders !== "all", t.limited)}${ticks("holder", holders === "all" ? [] : holders)}</fieldset>
${numbers}<p class="hint" id="copies-hint">${t.copiesHint}</p>`;
  const ordinary = groupFields(section, t);
  const hasAdvanced = (typed ?? stored.custodians ?? stored.holders ?? stored.copies?.targetCopies) !== undefined;
  return html`<form class="fields" method="post" action="${CUSTODY_PATH}${REVIEW}">${formTokenField(formToken)}
<input type="hidden" name="name" value="${name}">${openedField(custodyValues(stored))}
${ordinary === undefined ? advanced : html`${ordinary}<details${hasAdvanced ? html` open` : undefined}><summary>${t.advanced}</summary><div class="fields">${advanced}</div></details>`}
<button>${t.save}</button></form>`;
}

/** @returns `undefined` if the archive is in no group */
function groupFields({ stored, groups, typed }: CustodySection, t: Texts): Html | undefined {
  const names = [...new Set([...groups, stored.group ?? []].flat())];
  if (names.length === 0) return undefined;
  const chosen = typed?.group ?? stored.group ?? "";
  const options = ["", ...names].map(
    (name) =>
      html`<option value="${name}"${name === chosen ? html` selected` : undefined}>${name || t.noGroup}</option>`,
  );
  return html`<label for="group">${t.group}</label><select id="group" name="group" aria-describedby="group-hint">${options}</select>
<p class="hint" id="group-hint">${t.groupHint}</p>
<label for="group-copies">${t.copies}</label><input id="group-copies" name="copies" type="number" min="1" max="100" value="${groupCopiesOf(stored.copies).targetCopies}" aria-describedby="group-copies-hint">
<p class="hint" id="group-copies-hint">${t.groupCopiesHint}</p>`;
}

export function custodySummary({ stored, peers }: CustodySection, t: Texts): Html {
  const names = (ids: readonly string[]) =>
    ids.map((id) => peers.find(({ nodeId }) => nodeId === id)?.name ?? id).join(", ") || t.nobody;
  const numbers = COPY_FIELDS.flatMap((field) => {
    const count = stored.copies?.[field];
    return count === undefined ? [] : html`<li>${t[field]}: ${count}</li>`;
  });
  const group = stored.group === undefined ? undefined : html`<li>${t.group}: ${stored.group}</li>`;
  return html`<ul>${group}<li>${t.custodians}: ${names(stored.custodians ?? [])}</li>
<li>${t.holders}: ${stored.holders === undefined ? t.everyPeer : names(stored.holders)}</li>${numbers}</ul>
<p class="hint">${t.custodiansHint} ${t.warning}</p>`;
}
