/** The stored detail of a URL's problem about which only the HTTP status is known. Its wording is a format. Pure. */

export const statusDetail = (status: number): string => `status ${status}`;

export const repeatsStatus = (detail: string, status: number | undefined): boolean =>
  status !== undefined && detail === statusDetail(status);
