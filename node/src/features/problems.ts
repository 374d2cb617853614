/** The sources of problems of all features. */

import type { Language } from "../web/ui/language.ts";
import type { FederationState } from "./operate/status/archive-state.ts";
import { STATUS } from "./operate/status/index.ts";
import { readState } from "./operate/status/read-state.ts";
import { partsOf } from "./parts.ts";
import { givenTo, type NodeServices } from "./services.ts";

/** Binds the sources to one reading of the list. */
export function problemSources(node: NodeServices, language: Language, signal: AbortSignal) {
  let read: FederationState | undefined;
  const state = () => (read ??= readState(givenTo(STATUS, node)));
  return partsOf("problems").map(
    ({ name, part, feature }) =>
      [name, async () => (await part())(givenTo(feature, node), { language, signal, state })] as const,
  );
}
