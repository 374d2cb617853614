/** How a response names the read replicas that did not confirm a restriction in time. */

/** How long a restriction waits for the read replicas. */
export const REPLICA_WAIT_MS = 5_000;

/** The names, separated by commas. Absent if every replica has all restrictions. */
export const LACKING_REPLICAS_HEADER = "archive-lacking-replicas";

/** The same as a list, in a JSON object that responds to a `POST` or `DELETE`. */
export const LACKING_REPLICAS_FIELD = "lackingReplicas";

export const LACKING_REPLICAS_DESCRIPTION =
  "The read replicas that did not confirm all restrictions within five seconds, if any. The change applies at the primary, " +
  "but they may still serve hidden content, and a failover can lose the change";
