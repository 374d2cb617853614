/** The path of the page that changes the address of a site. Pure. */
export const ADDRESS_PATH = "/_site/address";

export const addressPath = (collection: string, address: string): string =>
  `${ADDRESS_PATH}?${new URLSearchParams({ collection, host: address }).toString()}`;
