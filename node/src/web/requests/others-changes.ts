/** Keeps what others have saved while a form was open: see `opened-form.ts`. */
import { HttpProblem } from "../responses/problem.ts";
import { type FieldValues, fingerprintOf, fingerprintsOf, keyOf, OPENED, textOf } from "../ui/opened-form.ts";

const SHOWN_CHARS = 200;

/**
 * Changes the body as if the form had been opened just now: a field that its user has left alone gets the stored value.
 * Call it after the check of the role. A body without the field `opened`, as from a program, stays as it is.
 *
 * @param stored - the values with which the form would open now
 * @throws {HttpProblem} `form-conflict` if the user and somebody else have changed a field in different ways
 */
export function keepOthersChanges(body: unknown, stored: FieldValues): void {
  const sent = (body ?? {}) as Record<string, unknown>;
  const opened = sent[OPENED];
  if (typeof opened !== "string") return;
  const before = new Map(opened.split(" ").map((one) => [one.slice(0, 6), one.slice(6)]));
  const differs = (name: string, value: unknown) => fingerprintOf(value) !== (before.get(keyOf(name)) ?? "");
  const names = [...new Set([...Object.keys(stored), ...Object.keys(sent)])];
  const changed = names.filter((name) => differs(name, stored[name]) && textOf(stored[name]) !== textOf(sent[name]));
  const conflicts = changed.filter((name) => differs(name, sent[name]));
  if (conflicts.length > 0) {
    const values = conflicts.map((name) => `${name} is now "${textOf(stored[name]).slice(0, SHOWN_CHARS)}"`);
    throw new HttpProblem("form-conflict", values.join("; "));
  }
  for (const name of changed) {
    const value = stored[name];
    if (textOf(value) === "" && textOf(sent[name]) === "on") Reflect.deleteProperty(sent, name);
    else sent[name] = textOf(value) === "" ? "" : String(value);
  }
  sent[OPENED] = fingerprintsOf(stored);
}
