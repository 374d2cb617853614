/** A compact filter of the hosts that an archive has pages of, including their parent domains. Pure. */
import { type NameFilter, type NameFilterMessage, NameFilterWriter } from "./name-filter.ts";

/** An archive with more than some 130,000 hosts and parents of hosts sends no filter. */
export const HOST_FILTER_BYTES = 24 * 1024;

/** Parent domains are added because a query for `example.org` also covers `www.example.org`. */
export function hostFilterOf(hosts: Iterable<string>): NameFilterMessage | undefined {
  const writer = new NameFilterWriter();
  for (const host of hosts) {
    const labels = host.split(".");
    for (const at of labels.keys()) writer.add(labels.slice(at).join("."));
  }
  return writer.pack(HOST_FILTER_BYTES);
}

/** @param host - a host or parent domain, as written after `host:` in a query */
export function mayHold(filter: NameFilter, host: string): boolean {
  // A host with `www.` also finds the pages without it.
  return filter.has(
    host
      .toLowerCase()
      .replace(/^\*?\./, "")
      .replace(/^www\d*\./, ""),
  );
}
