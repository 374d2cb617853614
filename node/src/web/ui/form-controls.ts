/** Renders the controls of HTML forms, such as text fields and checkboxes, with their labels and hints. Pure. */
import { type Html, html, type Part } from "./html.ts";

/** The values that a form shows or has submitted, by field name. An unticked checkbox has no entry. */
export type FormValues = Readonly<Record<string, string | number | undefined>>;

interface Field {
  readonly name: string;
  /** The HTML id, by default the `name`. Set it if a page has several fields with the same name. */
  readonly id?: string;
  readonly label: string;
  readonly hint?: Part;
  readonly isRequired?: boolean;
  readonly attributes?: Html;
}

interface TextField extends Field {
  readonly value?: FormValues[string];
  readonly isMultiline?: boolean;
  /** The height of a multiline field. */
  readonly rows?: number;
}

const VERBATIM = html`autocapitalize="none" spellcheck="false"`;

export function textField({ value, isMultiline = false, rows = 3, ...field }: TextField): Html {
  return labelled(field, (attributes) =>
    isMultiline
      ? html`<textarea ${attributes} rows="${rows}" ${VERBATIM}>${refilled(String(value ?? ""))}</textarea>`
      : html`<input ${attributes} value="${value}" ${VERBATIM}>`,
  );
}

/** A one-line `textField` that shows the entry of `values` under the field's name. */
export function inputField(field: Field, values: FormValues): Html {
  return textField({ ...field, value: values[field.name] });
}

export function linesField(field: Field, values: FormValues): Html {
  return textField({ ...field, value: values[field.name], isMultiline: true, rows: 4 });
}

/**
 * A drop-down list, in which the entry of `values` under the field's name is selected.
 *
 * @param options - pairs of the submitted value and its label
 */
export function selectField(
  field: Field,
  options: readonly (readonly [string, string | Html])[],
  values: FormValues,
): Html {
  const option = ([value, text]: readonly [string, string | Html]) =>
    html`<option value="${value}"${value === values[field.name] ? html` selected` : undefined}>${text}</option>`;
  return labelled(field, (attributes) => html`<select ${attributes}>${options.map(option)}</select>`);
}

/** A box that sends `true` when it is ticked, for routes that read a boolean. */
export function checkbox(name: string, label: string | Html, isTicked: boolean, hint?: string): Html {
  const attributes = html`name="${name}" value="true"${describedBy(name, hint)}`;
  return html`${tickBox(attributes, html`<span>${label}</span>`, isTicked)}${hintText(name, hint)}`;
}

/** A checkbox that submits `on` when it is ticked. It is shown ticked if `values` has any value under its name. */
export function checkboxField(
  { name, label }: { readonly name: string; readonly label: string | Html },
  values: FormValues,
): Html {
  return tickBox(html`name="${name}"`, label, values[name] !== undefined);
}

export function hiddenField(name: string, value: string | number | boolean): Html {
  return html`<input type="hidden" name="${name}" value="${String(value)}">`;
}

/** One hidden field for each value that is not `undefined`. */
export function hiddenFields(values: Readonly<Record<string, string | number | boolean | undefined>>): Part {
  return Object.entries(values).map(([name, value]) => (value === undefined ? undefined : hiddenField(name, value)));
}

function tickBox(attributes: Html, label: Part, isTicked: boolean): Html {
  return html`<label class="tick"><input type="checkbox" ${attributes}${isTicked ? html` checked` : undefined}> ${label}</label>`;
}

function labelled(field: Field, control: (attributes: Html) => Html): Html {
  const { name, id = name, label, hint, isRequired = false, attributes } = field;
  return html`<label for="${id}">${label}</label>
${control(html`id="${id}" name="${name}"${describedBy(id, hint)}${isRequired ? html` required` : undefined} ${attributes}`)}
${hintText(id, hint)}`;
}

function describedBy(id: string, hint: Part): Html | undefined {
  return hint === undefined ? undefined : html` aria-describedby="${id}-hint"`;
}

function hintText(id: string, hint: Part): Html | undefined {
  return hint === undefined ? undefined : html`<p class="hint" id="${id}-hint">${hint}</p>`;
}

const MAX_ESCAPED = 500_000;

/** What a text area shows of a text that was sent. It stays empty if escaping the text would take too much memory. */
export function refilled(text: string): string {
  const escaped = /[&<>"']/g;
  for (let count = 0; escaped.test(text); count += 1) if (count === MAX_ESCAPED) return "";
  return text;
}
