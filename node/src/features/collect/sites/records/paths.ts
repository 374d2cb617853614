/** The path of the page that changes the address of a site. Pure. */
export const ADDRESS_PATH = "/_site/address";

/** @param to - the new address that the page proposes */
export const addressPath = (collection: string, address: string, to?: string): string =>
  `${ADDRESS_PATH}?${new URLSearchParams({ collection, host: address, ...(to && { to }) }).toString()}`;
