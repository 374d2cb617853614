/** Says in search responses that this archive has files whose text is not indexed yet, as during a first load. */
import type { ArchiveServices, FederatedSearchService } from "../../archive/archive.ts";

const NOTE = "indexing is not complete in this archive, so some of its pages may be missing";

export function withPendingText(
  service: FederatedSearchService,
  { pendingText }: Pick<ArchiveServices, "pendingText">,
): FederatedSearchService {
  return {
    search: async (request, signal) => {
      // Asked first: what is indexed during the search may be missing from it.
      const indexing = await pendingText(request.collections, signal);
      const response = await service.search(request, signal);
      if (indexing.length === 0) return response;
      const notice = response.notice === undefined ? NOTE : `${response.notice}; ${NOTE}`;
      return { ...response, totalIsLowerBound: true, indexing: [...indexing], notice };
    },
  };
}
