/** Gathers what the toolbar of a page on its own host shows. */

import type { FastifyRequest } from "fastify";
import type { ViewReader } from "../../../archive/reader.ts";
import type { SiteToolbar } from "../../../archive/services/page-service.ts";
import type { RawCapture } from "../../../archive/services/raw-capture-service.ts";
import { isCompanionName } from "../../../contract/collections/companion-name.ts";
import { lastWorking } from "../../../replay/lookup/last-working.ts";
import { appearanceOf } from "../../../web/requests/appearance.ts";
import { neighboursOf } from "../../../web/responses/neighbour-captures.ts";
import { byTag } from "../../../web/ui/replay-texts.ts";

interface ShownPage {
  readonly collection: string;
  readonly view: ViewReader;
  readonly capture: RawCapture;
  readonly isFramed: boolean;
}

/** It never fails: the page is more important than its toolbar, whose links work without knowing the neighbours. */
export async function siteToolbar(
  request: FastifyRequest,
  { collection, view, capture, isFramed }: ShownPage,
  signal: AbortSignal,
): Promise<SiteToolbar> {
  const appearance = appearanceOf(request);
  // The page must not wait for the other holders of a divided collection.
  const isSkipped = isFramed || view.holderOutcomes().length > 0;
  const beside = isSkipped ? undefined : await neighboursOf(view, capture, signal).catch(() => undefined);
  const working = isFramed ? undefined : await lastWorking(view, capture, signal).catch(() => undefined);
  return {
    name: byTag(appearance, appearance.name),
    color: appearance.color,
    holder: view.nameOf(capture.heldBy),
    isFirst: beside !== undefined && beside.previous === undefined,
    isLast: beside !== undefined && beside.next === undefined,
    isTrial: isCompanionName(collection) || undefined,
    workedAt: working?.timestamp,
  };
}
