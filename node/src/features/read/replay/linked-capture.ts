/** Follows a captured page's link into a web archive, if that link was not captured itself. */
import { ANONYMOUS } from "../../../archive/caller.ts";
import type { ViewReader } from "../../../archive/reader.ts";
import type { NamedCapture } from "../../../archive/services/raw-capture-service.ts";
import { timestampOf } from "../../../model/captures/timestamp.ts";
import { linkedPage } from "../../../web/requests/capture-link.ts";
import type { ViewOptions } from "../../../web/requests/requested-view.ts";

interface MissingLink {
  readonly view: ViewReader;
  readonly url: string;
  /** The address at which the reader has opened this archive. */
  readonly archive: string;
}

/**
 * Where the link leads in this archive. It leaves a public collection for another one that has a nearer capture.
 *
 * @returns `undefined` for an ordinary address
 */
export async function linkedCapture(
  { view, url: link, archive }: MissingLink,
  { readerFor }: ViewOptions,
  signal: AbortSignal,
): Promise<NamedCapture | undefined> {
  const linked = linkedPage(link, [URL.parse(archive)?.hostname]);
  const url = URL.parse(linked?.url ?? "");
  if (url === null || !/^https?:$/.test(url.protocol) || url.href.endsWith("*")) return undefined;
  const asked = linked?.timestamp ?? timestampOf(new Date());
  const own = await view.bestLocal(url.href, asked, signal);
  const mayLeave = view.isPublic && !view.spansArchives;
  const best = mayLeave ? await readerFor(ANONYMOUS).collections([]).bestLocal(url.href, asked, signal) : undefined;
  if (best !== undefined && best.timestamp !== own?.timestamp) return { ...best, url: url.href };
  // A peer may have a capture of exactly that time. Hosts of sites need all digits.
  const timestamp = asked.length === 14 ? asked : (own?.timestamp ?? asked + "00000101000000".slice(asked.length));
  return { collection: view.name, timestamp, url: url.href };
}
