/** Readers for the tests of routes, over only those services that the test uses. */
import type { AccessPolicy } from "../../../node/src/archive/access.ts";
import { Reader, type ReaderFor, type ReaderSources } from "../../../node/src/archive/reader.ts";

/** Adds `readerFor` to the options of a route. */
export function withReader<Options extends { readonly access: AccessPolicy }>(
  options: Options,
): Options & { readonly readerFor: ReaderFor } {
  const sourcesOf = (): ReaderSources => {
    const given = options as unknown as ReaderSources;
    const { services = {} } = options as { readonly services?: { readonly omissions?: object } };
    // The services may be a proxy, which cannot be copied.
    const omissions = { value: services.omissions ?? { affected: () => [] } };
    return { ...given, services: Object.create(services, { omissions }) as ReaderSources["services"] };
  };
  return { ...options, readerFor: (caller) => new Reader(sourcesOf(), caller) };
}
