/** Rules for inventories. They are skipped at a node that does not trust the visitor. */
import Value from "typebox/value";
import { INVENTORY, InventorySchema } from "../../node/src/protocol/inventory.ts";
import { PROFILE } from "../../node/src/protocol/profile.ts";
import { SearchResponseSchema } from "../../node/src/protocol/search-messages.ts";
import { must, NotApplicable, type Rule } from "./rule.ts";

export const INVENTORY_RULES: readonly Rule[] = [
  {
    id: "inventory-documents",
    says: "An inventory is valid, and a search reports at least the documents that it lists",
    check: async (visit) => {
      const headers = await visit.authorization();
      const summary = await (await visit.connect()).get(PROFILE.path, headers);
      if (summary.headers[INVENTORY.header] === undefined) throw new NotApplicable("the node announces no inventory");
      const { status, body } = await (await visit.connect()).get(INVENTORY.path, headers);
      if (status === 401 || status === 403) throw new NotApplicable("the node does not trust the visitor");
      must(status === 200, `it is answered with ${status} instead of 200`);
      must(Value.Check(InventorySchema, body), "the response is not an inventory");
      const query = { query: "year:1000-9999", timeout_ms: 5_000, stats: true };
      const { body: found } = await (await visit.connect()).post("/search", query, headers);
      must(Value.Check(SearchResponseSchema, found), "the response to a search is not valid");
      const listed = body.collections.reduce((sum, { documents }) => sum + documents, 0);
      must((found.stats?.docs ?? 0) >= listed, `a search reports fewer than the ${listed} listed documents`);
    },
  },
];
