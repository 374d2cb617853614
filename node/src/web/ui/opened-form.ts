/**
 * Lets a form save only what its user has changed. It carries fingerprints of the values with which it was opened, and
 * `keepOthersChanges` compares these with what is sent and with what is stored now. Pure.
 */
import { hash } from "node:crypto";
import { hiddenField } from "./form-controls.ts";
import type { Html } from "./html.ts";

/** By the names of the form's fields. A ticked checkbox is `on`, `true` or `"true"`. */
export type FieldValues = Readonly<Record<string, unknown>>;

export const OPENED = "opened";

/** Browsers send line breaks as CR LF, and nothing for a checkbox that is not ticked. */
export function textOf(value: unknown): string {
  const text = typeof value === "string" ? value : typeof value === "number" || value === true ? String(value) : "";
  return text === "true" ? "on" : text.replaceAll("\r\n", "\n").trim();
}

export const keyOf = (name: string): string => hash("sha256", name, "base64url").slice(0, 6);
export const fingerprintOf = (value: unknown): string =>
  textOf(value) === "" ? "" : hash("sha256", textOf(value), "base64url").slice(0, 10);

/** The fingerprints of the fields that are not empty, each after the key of its name. */
export function fingerprintsOf(values: FieldValues): string {
  const filled = Object.entries(values).filter(([, value]) => textOf(value) !== "");
  return filled.map(([name, value]) => keyOf(name) + fingerprintOf(value)).join(" ");
}

/** @param values - the stored ones, or those of a form that was sent and is shown again */
export const openedField = (values: FieldValues): Html =>
  hiddenField(OPENED, typeof values[OPENED] === "string" ? values[OPENED] : fingerprintsOf(values));
