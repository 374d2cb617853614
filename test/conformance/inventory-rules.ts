/** Rules for inventories. The visitor is not trusted, so only the refusal can be checked. */
import { INVENTORY } from "../../node/src/protocol/inventory.ts";
import { mustBeProblem, NotApplicable, type Rule } from "./rule.ts";

export const INVENTORY_RULES: readonly Rule[] = [
  {
    id: "inventory-untrusted",
    says: "The inventory, which names files and their holders, is refused to a peer that is not trusted",
    check: async (visit) => {
      const headers = await visit.authorization();
      const { features } = (await visit.session()).answer.record.record;
      if (!features.includes(INVENTORY.feature)) throw new NotApplicable("the node has no inventory");
      mustBeProblem(await (await visit.connect()).get(INVENTORY.path, headers), [401, 403]);
    },
  },
];
