/** Decides whether a request may leave out its collection. Pure. */

interface Choice {
  readonly name: string;
  readonly access: string;
}

/**
 * The public collection `default` exists without anybody's choice. Beside a restricted one, it could get what was meant for that.
 *
 * @returns why the user must name a collection, if the archive would otherwise choose `chosen`
 */
export function unnamedCollectionProblem(chosen: string | undefined, all: readonly Choice[]): string | undefined {
  const isOpen = chosen === "default" && all.some(({ name, access }) => name === chosen && access === "Public");
  const restricted = isOpen ? all.find(({ access }) => access !== "Public") : undefined;
  return (
    restricted &&
    `name the collection with --collection (\`collection\`): default is public, and ${restricted.name} is not`
  );
}
