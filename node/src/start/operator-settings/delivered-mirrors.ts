/** Declares the mirrors of the operator's federation document to the settings model, on primaries and read replicas. */
import type { Settings } from "../../archive/settings/settings.ts";
import type { FederationDocument } from "../../contract/documents/documents.ts";
import type { DocumentHolder } from "../../federation/identity/sequenced-document.ts";

/** Call it before the archive starts, so that the mirrors' own restrictions apply to the first request. */
export function declareMirrors(
  document: DocumentHolder<FederationDocument>,
  settings: Pick<Settings, "declare">,
): void {
  const declare = () => settings.declare("operator", { mirrors: document.current?.mirrors?.map(({ entry }) => entry) });
  declare();
  document.onChange(declare);
}
