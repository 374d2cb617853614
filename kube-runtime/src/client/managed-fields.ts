/**
 * Removes `metadata.managedFields` from the JSON text of one object. It is about half of the text, and more of the cost of
 * parsing, because it consists of small objects whose keys differ from owner to owner.
 */

/** A list without inner lists. It cannot match inside a string, where quotes are escaped. */
const MANAGED_FIELDS =
  /,"managedFields":\[\{(?="(?:manager|apiVersion)":)[^"[\]]*(?:"[^"\\]*(?:\\.[^"\\]*)*"[^"[\]]*)*\]/;

/** Text in another layout than that of kube-apiserver stays as it is. */
export function withoutManagedFields(json: string): string {
  return json.replace(MANAGED_FIELDS, "");
}
