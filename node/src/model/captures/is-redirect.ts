/** Whether a capture is a redirect. One without a status counts as a page. Pure. */
export function isRedirect({ status = 200 }: { readonly status?: number | string | undefined }): boolean {
  const code = Number(status);
  return code >= 300 && code < 400 && code !== 304;
}
