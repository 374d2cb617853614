/** Selects the lines of a journal that restrict, and those that end their restrictions. */
import type { Edit } from "../../archive/catalog/journal.ts";
import { editKey, type ParsedLine } from "../../archive/catalog/journal-state.ts";
import { keyOf } from "../../archive/catalog/superseded-lines.ts";
import { editStateOf } from "../../archive/edits/edit-states.ts";
import { eventDecoder } from "../../archive/history/decode.ts";
import { membersOf } from "../../contract/settings/accept-entries.ts";

/** For the lines about files and the values of `RESTRICTING_KINDS` in one journal. */
export class RestrictingLines {
  readonly #decode = eventDecoder();
  /** By `keyOf`: the files that the journal has withdrawn so far, and those that a mirror keeps in spite of that. */
  readonly #withdrawn = new Set<string>();
  readonly #quarantined = new Set<string>();
  /** By `editKey`, for the kinds with `progress`: the other members of the last value, as JSON. */
  readonly #terms = new Map<string, string>();

  /** Must see each line once, in order. */
  isWanted(line: ParsedLine): boolean {
    const event = this.#decode(line);
    if (line.edit !== undefined) return this.#isWantedEdit(line.edit);
    if (event === undefined) return false;
    const key = keyOf(event);
    if ("shelf" in event) {
      // An entry on a shelf keeps a restore from erasing the file.
      if (event.shelf === "trash") return true;
      if (event.type === "kept") this.#quarantined.add(key);
      else this.#quarantined.delete(key);
      // A file also leaves the quarantine when an adoption moves it, and a restore would take that for a consent to erase it.
      return event.type === "kept";
    }
    // An upload ends the withdrawal of its file.
    if (event.type === "added") return this.#withdrawn.delete(key);
    // A further withdrawal comes without an entry, so it could erase the file without the holder's consent.
    if (this.#quarantined.has(key) && this.#withdrawn.has(key)) return false;
    this.#withdrawn.add(key);
    return true;
  }

  #isWantedEdit(edit: Edit): boolean {
    const { waitsForBackup, progress } = editStateOf(edit.kind) ?? {};
    if (progress === undefined) return waitsForBackup !== true;
    const members = Object.entries(membersOf(edit.value)).filter(([name]) => !progress.includes(name));
    const terms = JSON.stringify(members.sort(([one], [other]) => (one < other ? -1 : 1)));
    if (terms === this.#terms.get(editKey(edit))) return false;
    this.#terms.set(editKey(edit), terms);
    return true;
  }
}
